package io.ukehi.node;

/**
 * The health of a node at one moment, as {@code /health/live} and {@code /health/ready} report it.
 * <p>
 * A node that your program invokes can hang only while it is within {@code invoke()}. The log of a node that hangs
 * names the place.
 * <p>
 * After a start, a voter is ready only when it counts for a majority. For that, the others must have accepted its new
 * process, which they do only after the old one has been silent for a moment. It also waits for the other voters to
 * confirm its data directory, normally for at most {@code ukehi.witness.timeout}. With a timeout of 0 an ordinary start
 * has no such wait, so the member may be ready before it counts.
 *
 * @param isLive  false after the node was closed or has failed, and while its duty cycle has made no progress for a
 *                minute. A snapshot, and the replay at the start, may take longer while their thread computes. A wait
 *                at one place may last ten minutes while the node loads or replays. Restart a node that is not live.
 * @param isReady whether the member has a leader, room on its disk and, with security, a valid certificate, and has
 *                caught up with the leader.
 * @param reason  why the member is not ready, for an operator; empty if it is ready.
 */
public record NodeHealth(boolean isLive, boolean isReady, String reason)
{
}
