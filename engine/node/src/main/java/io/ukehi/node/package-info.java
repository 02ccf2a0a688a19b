/**
 * {@link io.ukehi.node.UkehiNode} runs a member of a cluster in this process, with the settings of a {@link
 * io.ukehi.node.NodeContext}. The other types are its results, events, counters and errors.
 */
package io.ukehi.node;
