/**
 * Asks the operating system for exclusive locks on files, for free ports, for native memory, and for the limits of this
 * process. Also reads and writes the files that people name, and adopts and deletes directories.
 */
package io.ukehi.internal.os;
