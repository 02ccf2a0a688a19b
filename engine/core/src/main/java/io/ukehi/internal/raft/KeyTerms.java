package io.ukehi.internal.raft;

/**
 * The size of the table of request keys, and how long it keeps a key: as one member wants them, or as all have agreed.
 *
 * @param limit       in bytes.
 * @param retentionNs in cluster time, without the time between terms.
 */
public record KeyTerms(long limit, long retentionNs)
{
    /** The terms of a member that knows no request keys and named senders, or of a cluster that has such a member. */
    public static final KeyTerms NONE = new KeyTerms(0, 0);

    /** Whether there are terms. */
    public boolean areSet()
    {
        return limit > 0 && retentionNs > 0;
    }
}
