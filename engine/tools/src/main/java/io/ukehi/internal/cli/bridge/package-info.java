/**
 * {@code ukehi bridge check}: runs a service of Aeron Cluster on three members, observes it, and compares the members.
 * These classes need the jars of Aeron Cluster.
 */
package io.ukehi.internal.cli.bridge;
