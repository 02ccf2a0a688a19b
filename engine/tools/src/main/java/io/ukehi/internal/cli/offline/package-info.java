/**
 * What an operator does to the data directory of a stopped member: inspect, copy, repair and restore it. Also the
 * commands that verify and replay an archive.
 */
package io.ukehi.internal.cli.offline;
