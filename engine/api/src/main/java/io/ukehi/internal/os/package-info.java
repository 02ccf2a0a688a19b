/** Asks the operating system for exclusive locks on files, for free ports, and for the limits of this process. */
package io.ukehi.internal.os;
