/** The command line, {@code ukehi}: runs members, talks to clusters, demonstrates and tests failover. */
package io.ukehi.cli;
