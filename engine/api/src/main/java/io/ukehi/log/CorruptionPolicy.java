package io.ukehi.log;

/**
 * What a node does about damage to durable data. No policy leaves a gap in the log. If acknowledged entries may be
 * lost, the node records that before anything is changed. {@link RecoveryCase} lists the kinds of damage.
 */
public enum CorruptionPolicy
{
    /**
     * The log keeps everything before the damage and continues from there. What follows the damage is set aside under
     * another name, and never deleted. The node neither votes nor counts towards a majority until it has all entries
     * that it may have acknowledged.
     */
    TRUNCATE_TO_LAST_GOOD,

    /** The node does not start, and nothing on the disk is changed. */
    REFUSE_START,

    /**
     * As {@link #TRUNCATE_TO_LAST_GOOD}, but what follows the damage stays in place. The leader sends only the missing
     * entries. The node writes them over the damage, and then the entries after it are part of the log again.
     */
    ALERT_AND_CONTINUE
}
