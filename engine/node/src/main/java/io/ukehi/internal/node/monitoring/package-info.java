/** Tells people and programs what happens in a node: events, counters, and reports of slow calls and of hangs. */
package io.ukehi.internal.node.monitoring;
