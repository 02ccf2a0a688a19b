package io.ukehi.tap;

import io.ukehi.codecs.client.LogRecordDecoder;
import io.ukehi.internal.mirror.LogEvent;
import io.ukehi.internal.mirror.SessionNames;
import io.ukehi.internal.observe.EntryRules;
import io.ukehi.statemachine.Callback;
import io.ukehi.statemachine.ClientIdentity;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.SessionEnd;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Iterates over the commands and events in a piece of data from the log, and serves as the header of the current one.
 * Allocates only for the names of a session.
 */
final class CommandRecords implements CommandHeader
{
    private final LogRecordDecoder record = new LogRecordDecoder();
    /** Of the sessions that have sent a command, and have not ended since. */
    private final Long2ObjectHashMap<SessionNames> names = new Long2ObjectHashMap<>();
    private DirectBuffer data;
    private int next;
    private int end;
    /** Commands and events delivered. */
    long count;

    void wrap(final DirectBuffer buffer, final int offset, final int length)
    {
        data = buffer;
        next = offset;
        end = offset + length;
    }

    /** The next records may belong to another history, or follow a gap in which sessions have ended. */
    void forgetNames()
    {
        names.clear();
    }

    /** Moves to the next command or event; false if there is none. */
    boolean next()
    {
        while (step())
        {
            if (LogEvent.NAMES != record.kind())
            {
                return true;
            }
            if (!names.containsKey(record.sessionId()))
            {
                names.put(record.sessionId(), SessionNames.decode(data, bodyOffset(), record.length()));
            }
        }
        return false;
    }

    private boolean step()
    {
        if (end - next < LogRecordDecoder.BLOCK_LENGTH)
        {
            return false;
        }
        record.wrap(data, next, LogRecordDecoder.BLOCK_LENGTH, LogRecordDecoder.SCHEMA_VERSION);
        final int length = record.length();
        if (length < 0 || length > end - next - LogRecordDecoder.BLOCK_LENGTH)
        {
            return false;
        }
        next += BitUtil.align(LogRecordDecoder.BLOCK_LENGTH + length, Long.BYTES);
        return true;
    }

    private int bodyOffset()
    {
        return record.offset() + LogRecordDecoder.BLOCK_LENGTH;
    }

    /** The number of records of this entry that come before. */
    int ordinal()
    {
        return record.ordinal();
    }

    boolean isLastOfEntry()
    {
        return 0 != record.isLast();
    }

    /** Makes the call of the current record. */
    void tell(final LogListener listener)
    {
        final int rules = record.entryRules();
        EntryRules.enter(rules, term());
        try
        {
            if (LogEvent.COMMAND == record.kind())
            {
                listener.onCommand(this, data, bodyOffset(), record.length());
            }
            else if (LogEvent.LOG_RULES != record.kind() && listener instanceof final MirrorListener mirror)
            {
                tellEvent(mirror, record.kind(), record.sequence());
            }
        }
        finally
        {
            EntryRules.leave(rules);
        }
    }

    private void tellEvent(final MirrorListener mirror, final int kind, final long id)
    {
        if (Callback.SESSION_CLOSED == LogEvent.callbackOf(kind))
        {
            names.remove(id);
        }
        switch (kind)
        {
            case LogEvent.TIMER -> mirror.onTimer(this, id);
            case LogEvent.SESSION_OPENED -> mirror.onSessionOpened(id, clusterTimeNs());
            case LogEvent.CLOSED_BY_CLIENT -> mirror.onSessionClosed(id, clusterTimeNs(), SessionEnd.CLOSED_BY_CLIENT);
            case LogEvent.SESSION_EXPIRED -> mirror.onSessionClosed(id, clusterTimeNs(), SessionEnd.EXPIRED);
            case LogEvent.CLOSED_BY_STATE_MACHINE ->
                mirror.onSessionClosed(id, clusterTimeNs(), SessionEnd.CLOSED_BY_STATE_MACHINE);
            case LogEvent.NEW_TERM -> mirror.onNewTerm(this);
            case LogEvent.RULES_VERSION -> mirror.onRulesVersion((int)id);
            case LogEvent.RULES_VERSION_RAISED -> mirror.onRulesVersionRaised(this);
            case LogEvent.STATE_LIMIT -> mirror.onStateLimit(id);
            default -> mirror.onSkipped(this, LogEvent.callbackOf(kind), isOfCommand() ? index() : id);
        }
    }

    private boolean isOfCommand()
    {
        return LogEvent.COMMAND == (record.kind() & ~LogEvent.SKIPPED);
    }

    @Override
    public int rulesVersion()
    {
        return record.rulesVersion();
    }

    @Override
    public ClientIdentity client()
    {
        return names.getOrDefault(sessionId(), SessionNames.NONE).client();
    }

    @Override
    public String senderName()
    {
        return names.getOrDefault(sessionId(), SessionNames.NONE).sender();
    }

    @Override
    public long index()
    {
        return record.index();
    }

    @Override
    public long term()
    {
        return record.term();
    }

    @Override
    public long fencingToken()
    {
        return record.token();
    }

    @Override
    public long clusterTimeNs()
    {
        return record.clusterTimeNs();
    }

    @Override
    public long sessionId()
    {
        return record.sessionId();
    }

    @Override
    public long correlationId()
    {
        return isOfCommand() ? record.sequence() : 0;
    }
}
