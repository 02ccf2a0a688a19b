package io.ukehi.kv;

import io.ukehi.internal.table.Arena;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;

/**
 * Executes the commands for locks. A lock is free if its key has no value, or if cluster time has reached the end of
 * its lease. The session that acquires it holds it under the fencing token of that command, which is greater than the
 * tokens of all earlier holders. Renewing and releasing need this token.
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

    /** Releases the locks of a session that has ended. */
    void onSessionClosed(final long session)
    {
        for (long lock = locks.find(session); Arena.NULL != lock; lock = locks.find(session))
        {
            store.remove(store.tree().locate(lock));
        }
    }

    private boolean isHolder(final long record, final CommandHeader header)
    {
        return Arena.NULL != record && locks.isLock(record) && locks.token(record) == command.token() &&
            locks.session(record) == header.sessionId();
    }

    private void hold(final long record, final CommandHeader header, final long token, final Reply reply)
    {
        final long leaseEndNs = header.clusterTimeNs() + command.leaseNs;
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
