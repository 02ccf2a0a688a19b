package io.ukehi.node;

/**
 * The health of a node at one moment, as {@code /health/live} and {@code /health/ready} report it.
 *
 * @param isLive  false after the node was closed or has failed, and while its duty cycle has made no progress for a
 *                minute. A snapshot, and the replay at the start, may take longer. Restart a node that is not live.
 * @param isReady whether the member has a leader, room on its disk and, with security, a valid certificate, and has
 *                caught up with the leader.
 * @param reason  why the member is not ready, for an operator; empty if it is ready.
 */
public record NodeHealth(boolean isLive, boolean isReady, String reason)
{
}
