/** Clusters of processes under load and faults, for {@code ukehi demo} and {@code ukehi chaos}. */
package io.ukehi.internal.cli.trial;
