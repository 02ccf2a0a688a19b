/** What an operator does to the data directory of a stopped member: inspect, copy, repair and restore it. */
package io.ukehi.internal.cli.offline;
