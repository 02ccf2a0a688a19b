/**
 * {@link io.ukehi.node.UkehiNode} runs a member of a cluster in this process: settings, lifecycle, threads, clocks,
 * duty cycle and counters.
 */
package io.ukehi.node;
