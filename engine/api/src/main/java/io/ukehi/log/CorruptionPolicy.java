package io.ukehi.log;

/**
 * What a node does about damage to durable data. No policy leaves a gap in the log. If acknowledged entries may be
 * lost, the node records that before anything is changed. {@link RecoveryCase} lists the kinds of damage.
 * <p>
 * The only voter of a cluster refuses to start on damage to its log, because no other member can repair it. Any node
 * refuses to start if both copies of its term and vote are damaged, because it could then vote twice in one term.
 * <p>
 * Damage to the oldest segments loses nothing if an intact snapshot covers the log up to a later segment. The node then
 * sets those segments aside and starts without doubt, also as the only voter. With {@link #REFUSE_START} it only names
 * them.
 * <p>
 * After a crash, a mark after the last entry shows how far the log was durable. If that mark is destroyed, the node
 * reports damage at the next index, even if no entry ever had that index.
 */
public enum CorruptionPolicy
{
    /**
     * The log keeps everything before the damage and continues from there. What follows the damage is set aside under
     * another name, and never deleted. The node neither votes nor counts towards a majority until it has all entries
     * that it may have acknowledged.
     */
    TRUNCATE_TO_LAST_GOOD,

    /** The node does not start, and leaves its log as it is. */
    REFUSE_START,

    /**
     * As {@link #TRUNCATE_TO_LAST_GOOD}, but what follows the damage stays in place. The leader sends only the missing
     * entries. The node writes them over the damage, and then the entries after it are part of the log again.
     * The node truncates the log after all if nothing intact comes after the damage, or if a segment is missing or
     * belongs to another log.
     */
    ALERT_AND_CONTINUE
}
