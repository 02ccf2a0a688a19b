package io.ukehi.internal.consensus;

import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.KeyTerms;
import java.util.List;
import java.util.Locale;

/** A limit of the replicated state. Each member has its own capacity, and all agree on one limit. */
public enum SharedLimit
{
    STATE("state"), TIMERS("pending timers"), REPLIES("kept replies"), KEYS("request keys");

    /** Unlike {@code values()}, this allocates nothing. */
    public static final List<SharedLimit> ALL = List.of(values());

    private static final double MIB = 1 << 20;

    private final String what;

    SharedLimit(final String what)
    {
        this.what = what;
    }

    /**
     * Similar machines and releases plan a little differently, so a member may have slightly less than the limit. That
     * is harmless, because each plan has more slack than this.
     */
    public static boolean isEnough(final long capacity, final long limit)
    {
        return capacity >= limit - limit / 16;
    }

    public long of(final Configuration agreed)
    {
        return choose(agreed.stateLimit(), agreed.timerLimit(), agreed.replyLimit(), agreed.keys().limit());
    }

    /** Whether the members have agreed on this limit yet. */
    public boolean isSetIn(final Configuration agreed)
    {
        return of(agreed) != of(Configuration.NONE);
    }

    Configuration with(final Configuration agreed, final long limit)
    {
        return limit == of(agreed) ? agreed : switch (this)
        {
            case STATE -> agreed.withStateLimit(limit);
            case TIMERS -> agreed.withHeapLimits((int)limit, agreed.replyLimit());
            case REPLIES -> agreed.withHeapLimits(agreed.timerLimit(), limit);
            case KEYS -> agreed.withKeys(new KeyTerms(limit, agreed.keys().retentionNs()));
        };
    }

    public long capacityOf(final RaftConfig own)
    {
        return choose(own.stateCapacity, own.timerCapacity, own.replyCapacity, own.keys.limit());
    }

    public void setCapacity(final RaftConfig own, final long capacity)
    {
        switch (this)
        {
            case STATE -> own.stateCapacity = capacity;
            case TIMERS -> own.timerCapacity = (int)capacity;
            case REPLIES -> own.replyCapacity = capacity;
            case KEYS -> own.keys = new KeyTerms(capacity, own.keys.retentionNs());
        }
    }

    long capacityOf(final Peer peer)
    {
        return choose(peer.stateCapacity, peer.timerCapacity, peer.replyCapacity, peer.keyCapacity);
    }

    /** Returns the one of these amounts that this limit is about. */
    public long choose(final long state, final long timers, final long replies, final long keys)
    {
        return switch (this)
        {
            case STATE -> state;
            case TIMERS -> timers;
            case REPLIES -> replies;
            case KEYS -> keys;
        };
    }

    /** Says what a member lacks, after its name. */
    public String describeLack(final long capacity, final long needed)
    {
        return "has room for " + amount(capacity) + (TIMERS == this ? " " : " of ") + what +
            ", and the cluster needs " + amount(needed) + ". Give it the memory, the disk and the settings of the " +
            "largest member, and restart it";
    }

    private String amount(final long value)
    {
        return TIMERS == this ? Long.toString(value) : String.format(Locale.ROOT, "%.1f MiB", value / MIB);
    }
}
