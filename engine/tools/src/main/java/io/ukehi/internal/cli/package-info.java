/** The commands of {@code ukehi} that run members and operate clusters. The packages below have the other commands. */
package io.ukehi.internal.cli;
