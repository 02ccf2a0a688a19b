package io.ukehi.internal.consensus;

import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.KeyTerms;
import io.ukehi.internal.settings.LimitCause;
import java.util.List;
import java.util.Locale;

/** A limit of the replicated state. Each member has its own capacity, and all agree on one limit. */
public enum SharedLimit
{
    STATE("state", LimitCause.STATE_MEMORY, LimitCause.STATE_MEMORY),
    TIMERS("pending timers", LimitCause.HEAP, LimitCause.TIMER_SETTING),
    REPLIES("kept replies", LimitCause.HEAP, LimitCause.HEAP),
    KEYS("request keys", LimitCause.MEMORY, LimitCause.KEYS_SETTING);

    /** Unlike {@code values()}, this allocates nothing. */
    public static final List<SharedLimit> ALL = List.of(values());

    private static final double MIB = 1 << 20;

    private final String what;
    private final LimitCause byDefault;
    private final LimitCause bySetting;

    SharedLimit(final String what, final LimitCause byDefault, final LimitCause bySetting)
    {
        this.what = what;
        this.byDefault = byDefault;
        this.bySetting = bySetting;
    }

    /**
     * Similar machines and releases plan a little differently, so a member may have slightly less than the limit. That
     * is harmless, because each plan has more slack than this.
     */
    static boolean isEnough(final long capacity, final long limit)
    {
        return capacity >= limit - limit / 16;
    }

    public long of(final Configuration agreed)
    {
        return choose(agreed.stateLimit(), agreed.timerLimit(), agreed.replyLimit(), agreed.keys().limit());
    }

    /** Whether the members have agreed on this limit yet. */
    boolean isSetIn(final Configuration agreed)
    {
        return of(agreed) != of(Configuration.NONE);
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

    /** This limit's two bits of {@link RaftConfig#limitCauses}. Neither is set if the memory decides. */
    public int causeBits(final boolean isByDisk, final boolean isSet)
    {
        return (isByDisk ? 1 : isSet ? 2 : 0) << 2 * ordinal();
    }

    LimitCause causeIn(final int bits)
    {
        return 0 != (bits & causeBits(true, false)) ? LimitCause.DISK :
            0 != (bits & causeBits(false, true)) ? bySetting : byDefault;
    }

    /** Returns words such as "1.5 MiB of state". */
    String describe(final long value)
    {
        return amount(value) + (TIMERS == this ? " " : " of ") + what;
    }

    String amount(final long value)
    {
        return TIMERS == this ? Long.toString(value) : String.format(Locale.ROOT, "%.1f MiB", value / MIB);
    }
}
