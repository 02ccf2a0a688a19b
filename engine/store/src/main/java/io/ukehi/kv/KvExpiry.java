package io.ukehi.kv;

import io.ukehi.internal.observe.StateTime;
import io.ukehi.internal.table.Arena;
import io.ukehi.internal.table.Tree;
import io.ukehi.internal.table.TreeRecord;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Services;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Removes keys whose time to live is over. An index orders them by the cluster time at which they expire. One timer of
 * the engine is set to the first of them, removes one key, and is set again. So an entry that fires timers removes as
 * many keys as it may fire timers, however many expire at once.
 * <p>
 * That timer may be late. So a command first removes each expired key that it names, and reads leave such keys out. A
 * query goes by the time of the last applied entry, not by a clock: a command in flight may still renew the key.
 * Owned by the duty-cycle thread; allocates nothing on the heap.
 */
final class KvExpiry
{
    /** The only timer of the store. */
    private static final long TIMER_ID = 0;
    private static final long NEVER = Long.MAX_VALUE;

    private final KvStateMachine store;
    private final Arena arena;
    /** The records of the store that expire, by that time. */
    final Tree index;
    /** Null if the store has no timers. Then no key can expire. */
    private Services services;
    /** Deadline of the timer; {@link #NEVER} if it is not set. */
    private long timerNs = NEVER;
    private boolean isChanged;
    /** Keys that expire up to this time are gone for the present call; 0 under a version that still shows them. */
    private long nowNs;
    private boolean isCommand;

    KvExpiry(final KvStateMachine store)
    {
        this.store = store;
        this.arena = store.arena();
        this.index = Tree.newIndex(arena);
    }

    void start(final Services newServices)
    {
        services = newServices;
    }

    void beginCommand(final CommandHeader header)
    {
        isCommand = true;
        nowNs = header.rulesVersion() >= KvStateMachine.WHOLE_LEASE_RULES ? header.clusterTimeNs() : 0;
    }

    void beginQuery(final int rulesVersion)
    {
        isCommand = false;
        nowNs = rulesVersion >= KvStateMachine.WHOLE_LEASE_RULES && services instanceof final StateTime state ?
            state.stateTimeNs() : 0;
    }

    boolean isExpired(final long record)
    {
        if (Arena.NULL == record || nowNs < timerNs)
        {
            return false;
        }
        final UnsafeBuffer chunk = arena.chunk(record);
        final int offset = Arena.offset(record);
        return TreeRecord.isExpiring(chunk, offset) && TreeRecord.expiryNs(chunk, offset) <= nowNs;
    }

    /** Whether the present call may remove keys. */
    boolean isCommand()
    {
        return isCommand;
    }

    /** Removes up to so many of the keys that have expired first. Returns whether there was one. */
    boolean removeExpired(final int maxCount)
    {
        int count = 0;
        for (; count < maxCount && firstNs() <= nowNs; count++)
        {
            removeFirst();
        }
        return count > 0;
    }

    private void removeFirst()
    {
        store.remove(store.tree().locate(index.seek(0)));
    }

    /** Forgets all keys, because the arena was emptied. */
    void reset()
    {
        index.reset();
        timerNs = NEVER;
        isChanged = false;
    }

    /** A record has come into the store. */
    void onWritten(final long record)
    {
        if (locate(record))
        {
            index.insert(record);
            isChanged = true;
        }
    }

    /** A record is about to leave the store. */
    void onRemoved(final long record)
    {
        if (locate(record))
        {
            index.remove();
            isChanged = true;
        }
    }

    /** A record of the store has another address. */
    void onMoved(final long record)
    {
        if (locate(record))
        {
            index.replace(record);
        }
    }

    /** Finds the place of a record in the index. Returns false if its key does not expire. */
    private boolean locate(final long record)
    {
        final UnsafeBuffer chunk = arena.chunk(record);
        final int offset = Arena.offset(record);
        final boolean isExpiring = TreeRecord.isExpiring(chunk, offset);
        if (isExpiring)
        {
            index.locate(TreeRecord.expiryNs(chunk, offset), record);
        }
        return isExpiring;
    }

    /** All records of a snapshot are loaded. The engine has loaded the timer. */
    void onLoaded()
    {
        timerNs = firstNs();
        isChanged = false;
    }

    /** Sets the timer anew if necessary, after a command or a timer. */
    void setTimer()
    {
        if (!isChanged)
        {
            return;
        }
        isChanged = false;
        final long firstNs = firstNs();
        if (firstNs == timerNs)
        {
            return;
        }
        timerNs = firstNs;
        if (NEVER == firstNs)
        {
            services.cancel(TIMER_ID);
        }
        else
        {
            services.schedule(TIMER_ID, firstNs);
        }
    }

    private long firstNs()
    {
        final long first = index.seek(0);
        return Arena.NULL == first ? NEVER : TreeRecord.expiryNs(arena.chunk(first), Arena.offset(first));
    }

    /** The timer fires: removes the first key, which has expired. */
    void onTimer()
    {
        timerNs = NEVER;
        isChanged = true;
        if (index.size() > 0)
        {
            removeFirst();
        }
        setTimer();
    }
}
