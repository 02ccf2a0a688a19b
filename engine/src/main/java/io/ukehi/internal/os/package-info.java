/** Asks the operating system for exclusive locks on files, and for the limits of this process. */
package io.ukehi.internal.os;
