package io.ukehi.kv;

import io.ukehi.internal.table.Arena;
import io.ukehi.internal.table.TreeRecord;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;

/**
 * Executes the commands for locks. A lock is free if its key has no value, or if cluster time has reached the end of
 * its lease. The session that acquires it holds it under the fencing token of that command, which is greater than the
 * tokens of all earlier holders. Renewing and releasing need this token.
 * <p>
 * A lock is a key that expires at the end of its lease. It outlives a session that its holder has not closed, so the
 * holder may renew or release it in its next session. Before {@link KvStateMachine#WHOLE_LEASE_RULES}, a lock did not
 * expire, and belonged to one session, with which it ended.
 * <p>
 * Time is the cluster time of the command, so all replicas decide the same. Owned by the duty-cycle thread.
 */
record KvLockCommands(KvStateMachine store, KvLocks locks, KvCommandDecoder command)
{
    /** The holder itself keeps its token, and its lease begins anew. */
    void onAcquire(final CommandHeader header, final Reply reply)
    {
        final long record = store.locate();
        if (Arena.NULL != record && !locks.isLock(record))
        {
            store.answer(reply, KvStatus.NOT_A_LOCK, KvCodec.NO_VERSION);
            return;
        }
        final boolean isHeld = Arena.NULL != record && header.clusterTimeNs() < locks.leaseEndNs(record);
        if (isHeld && locks.session(record) != header.sessionId())
        {
            store.answer(reply, KvStatus.HELD, locks.token(record), locks.leaseEndNs(record));
            return;
        }
        hold(record, header, isHeld ? locks.token(record) : header.fencingToken(), reply);
    }

    /** A lease that has run out is not renewed, even if nobody has acquired the lock since. */
    void onRenew(final CommandHeader header, final Reply reply)
    {
        final long record = store.locate();
        if (isHolder(record, header) && header.clusterTimeNs() < locks.leaseEndNs(record))
        {
            hold(record, header, command.token(), reply);
        }
        else
        {
            store.answer(reply, KvStatus.NOT_HELD, KvCodec.NO_VERSION);
        }
    }

    void onRelease(final CommandHeader header, final Reply reply)
    {
        final long record = store.locate();
        if (isHolder(record, header))
        {
            store.remove(record);
            store.answer(reply, KvStatus.OK, command.token());
        }
        else
        {
            store.answer(reply, KvStatus.NOT_HELD, KvCodec.NO_VERSION);
        }
    }

    /** Releases the locks of a session that has ended. If leases are kept, those stay that expire by themselves. */
    void onSessionClosed(final long session, final boolean areLeasesKept)
    {
        long lock = locks.find(session);
        while (Arena.NULL != lock)
        {
            if (areLeasesKept && expiresWithItsLease(lock))
            {
                lock = locks.findNext(session);
            }
            else
            {
                store.remove(store.tree().locate(lock));
                lock = locks.find(session);
            }
        }
    }

    /** In old logs, a put may have copied a lock with a time to live. Such a copy ends with its session. */
    private boolean expiresWithItsLease(final long lock)
    {
        final long expiryNs = TreeRecord.expiryNs(store.arena().chunk(lock), Arena.offset(lock));
        return 0 != expiryNs && expiryNs == locks.leaseEndNs(lock);
    }

    private boolean isHolder(final long record, final CommandHeader header)
    {
        return Arena.NULL != record && locks.isLock(record) && locks.token(record) == command.token() &&
            (isLeaseWhole(header) || locks.session(record) == header.sessionId());
    }

    private static boolean isLeaseWhole(final CommandHeader header)
    {
        return header.rulesVersion() >= KvStateMachine.WHOLE_LEASE_RULES;
    }

    private void hold(final long record, final CommandHeader header, final long token, final Reply reply)
    {
        final long leaseEndNs = header.clusterTimeNs() + command.leaseNs;
        command.expiryNs = isLeaseWhole(header) ? leaseEndNs : 0;
        if (store.set(
            record, header.index(), locks.value(header.sessionId(), token, leaseEndNs), 0, KvLocks.LENGTH))
        {
            store.answer(reply, KvStatus.OK, token, leaseEndNs);
        }
        else
        {
            store.answer(reply, KvStatus.FULL, KvCodec.NO_VERSION);
        }
    }
}
