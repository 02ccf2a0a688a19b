package io.ukehi.internal.statemachine;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.statemachine.ClientIdentity;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.agrona.MutableDirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The names of senders: a part of the {@link Sessions}.
 * <p>
 * A name is a chain of sessions, of which only the newest may send commands. Each takes over the sequence numbers and
 * the kept replies of the one before. So a holder whose session has expired sends its commands again as after a change
 * of leader, and a successor finds the replies that its predecessor had not confirmed. The session of the predecessor
 * is <b>overtaken</b>, but it stays until it is closed or expires, because its holder may still trust its locks.
 * <p>
 * The replies of a name count as kept replies also while it has no session. Duty-cycle thread.
 */
public final class Senders
{
    /** Greatest number of names. */
    public static final int LIMIT = 1024;

    private static final int MAX_HEAD_LENGTH = SenderClaim.MAX_LENGTH + 3 * Long.BYTES + 1 + SessionOwner.MAX_LENGTH;

    private final NavigableMap<String, SenderState> byName = new TreeMap<>();
    private final ReplyMemory memory;
    /** Bytes of the kept replies of the names without a session. */
    private long idleBytes;
    /** The earliest end of the session of such a name; {@link Long#MAX_VALUE} if there is none. */
    private long idleSinceNs = Long.MAX_VALUE;

    Senders(final ReplyMemory memory)
    {
        this.memory = memory;
    }

    public int count()
    {
        return byName.size();
    }

    /** The sender with a name; null if there is none. */
    public SenderState get(final String name)
    {
        return byName.get(name);
    }

    /** The senders whose names sort after a text, in that order. */
    public Collection<SenderState> after(final String text)
    {
        return byName.tailMap(text, false).values();
    }

    /** The longest cluster time for which a name has had no session; 0 if all have one. */
    public long longestIdleNs(final long nowNs)
    {
        return Long.MAX_VALUE == idleSinceNs ? 0 : Math.max(0, nowNs - idleSinceNs);
    }

    /** Whether the names without a session keep so many replies that no further name is taken. */
    public boolean areIdleOnesLarge()
    {
        return !memory.hasRoomForName(idleBytes);
    }

    /**
     * Whether a client without a session may take a name.
     *
     * @param client null if it has no certificate.
     */
    public ClaimResult check(final SenderClaim claim, final ClientIdentity client)
    {
        final SenderState sender = byName.get(claim.name());
        if (null == sender)
        {
            return 0 != claim.expectedHolderId() ? ClaimResult.NO_SUCH_NAME :
                count() < LIMIT && !areIdleOnesLarge() ? ClaimResult.OK : ClaimResult.TOO_MANY;
        }
        if (null != client && null != sender.owner && !client.name().equals(sender.owner.name()))
        {
            return ClaimResult.FORBIDDEN;
        }
        return sender.holderId() == claim.holderId() || sender.holderId() == claim.expectedHolderId() ?
            ClaimResult.OK : ClaimResult.HELD;
    }

    /** Gives a name to a new session. Returns the session that is overtaken; null if the name had none. */
    SessionState take(final SenderClaim claim, final SessionState session, final long nowNs)
    {
        final SenderState sender = byName.computeIfAbsent(claim.name(), name -> new SenderState());
        final SessionState before = sender.session;
        final boolean wasOpen = sender.isSessionOpen;
        if (null != before)
        {
            if (sender.holderId() == claim.holderId())
            {
                CoverageMark.NAME_TAKEN_AGAIN.hit();
            }
            session.takeOver(before);
            if (wasOpen)
            {
                memory.onChanged(before);
            }
            else
            {
                memory.onRemoved(before);
            }
            memory.onChanged(session);
        }
        session.sender = sender;
        sender.session = session;
        sender.isSessionOpen = true;
        sender.claim = claim;
        sender.owner = null == session.owner ? sender.owner : session.owner;
        sender.changedNs = nowNs;
        countIdle();
        return wasOpen ? before : null;
    }

    /** The session that holds a name has ended. */
    void onSessionEnd(final SessionState session, final long nowNs)
    {
        session.sender.isSessionOpen = false;
        session.sender.changedNs = nowNs;
        memory.onIdle(session);
        countIdle();
    }

    /** @param client who asks; null if it has no certificate. */
    ClaimResult remove(final String name, final ClientIdentity client)
    {
        final SenderState sender = byName.get(name);
        if (null != client && !client.role().includes(ClientIdentity.Role.ADMIN))
        {
            return ClaimResult.FORBIDDEN;
        }
        if (null == sender || sender.isSessionOpen)
        {
            return null == sender ? ClaimResult.NO_SUCH_NAME : ClaimResult.HELD;
        }
        CoverageMark.NAME_REMOVED.hit();
        byName.remove(name);
        memory.onRemoved(sender.session);
        countIdle();
        return ClaimResult.OK;
    }

    private void countIdle()
    {
        idleBytes = 0;
        idleSinceNs = Long.MAX_VALUE;
        for (final SenderState sender : byName.values())
        {
            if (!sender.isSessionOpen)
            {
                idleBytes += sender.keptBytes();
                idleSinceNs = Math.min(idleSinceNs, sender.changedNs);
            }
        }
    }

    /** Continues the digest of the sessions. */
    long digest(final long ofSessions)
    {
        long digest = ofSessions;
        for (final SenderState sender : byName.values())
        {
            digest = SessionState.mix(digest, sender.name().hashCode());
            digest = SessionState.mix(digest, sender.holderId());
            digest = SessionState.mix(digest, sender.lastNumber);
            digest = SessionState.mix(digest, sender.changedNs);
            digest = SessionState.mix(digest, sender.session.digest());
        }
        return digest;
    }

    /** Bytes that are enough for {@link #writeTo}, beside the kept replies. */
    long maxEncodedLength()
    {
        return (long)count() * (MAX_HEAD_LENGTH + SessionState.MAX_HEAD_LENGTH);
    }

    /** Writes the names in the layout of {@link Sessions#writeTo}. Returns their end. */
    int writeTo(final MutableDirectBuffer buffer, final int offset)
    {
        int at = offset;
        for (final SenderState sender : byName.values())
        {
            at = sender.claim.write(buffer, at);
            for (final long value : new long[]{
                sender.lastNumber, sender.changedNs, sender.isSessionOpen ? sender.session.id() : 0})
            {
                buffer.putLong(at, value, LITTLE_ENDIAN);
                at += Long.BYTES;
            }
            buffer.putByte(at++, (byte)(null == sender.owner ? 0 : 1));
            at = SessionOwner.write(sender.owner, buffer, at);
            at = sender.isSessionOpen ? at : sender.session.writeTo(buffer, at);
        }
        return at;
    }

    /** Reads names up to the end of the table. The open sessions are read already. */
    void readFrom(final SessionReader in, final LongFunction<SessionState> openSessions)
    {
        while (in.hasNext())
        {
            final SenderState sender = new SenderState();
            sender.claim = SenderClaim.read(in.buffer(), in.skip(0), in.remaining());
            in.check(null != sender.claim && !byName.containsKey(sender.name()), "name number", count());
            in.skip(sender.claim.length());
            sender.lastNumber = in.nextLong();
            sender.changedNs = in.nextLong();
            final long sessionId = in.nextLong();
            sender.owner = 0 == in.buffer().getByte(in.skip(1)) ? null : SessionOwner.read(in);
            sender.isSessionOpen = 0 != sessionId;
            sender.session = sender.isSessionOpen ? openSessions.apply(sessionId) : SessionState.readFrom(in);
            in.check(null != sender.session, "name with session", sessionId);
            if (!sender.isSessionOpen)
            {
                CoverageMark.IDLE_NAME_LOADED.hit();
            }
            sender.session.sender = sender;
            memory.onChanged(sender.session);
            byName.put(sender.name(), sender);
        }
        countIdle();
    }

    /** Drops all names. The open sessions give back their own replies. */
    void clear()
    {
        byName.values().stream().filter(sender -> !sender.isSessionOpen)
            .forEach(sender -> memory.onRemoved(sender.session));
        byName.clear();
        countIdle();
    }
}
