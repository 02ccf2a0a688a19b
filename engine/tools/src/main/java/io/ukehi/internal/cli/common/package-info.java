/** What the commands have in common: arguments, finding the cluster, output, signals and other processes. */
package io.ukehi.internal.cli.common;
