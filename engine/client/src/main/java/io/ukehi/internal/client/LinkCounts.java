package io.ukehi.internal.client;

/** Messages that a client has dropped, by reason. */
public final class LinkCounts
{
    public long malformed;
    public long badChecksum;
    public long foreign;
}
