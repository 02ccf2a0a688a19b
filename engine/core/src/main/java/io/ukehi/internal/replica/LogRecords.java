package io.ukehi.internal.replica;

import io.ukehi.codecs.client.LogRecordEncoder;
import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.mirror.LogEvent;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.statemachine.CommandLayout;
import io.ukehi.internal.statemachine.EngineServices;
import io.ukehi.internal.statemachine.EventJournal;
import io.ukehi.internal.statemachine.Sessions;
import io.ukehi.internal.statemachine.UnappliedCommands;
import org.agrona.BitUtil;
import org.agrona.ExpandableArrayBuffer;

/**
 * Turns a run of applied entries into the records for one subscriber, and sends as many in a message as fit. A mirror
 * gets the events of the {@link EventJournal} between the commands, and a message may end within an entry. Duty-cycle
 * thread; allocates for a command that is longer than all before.
 */
final class LogRecords
{
    private final UnappliedCommands unapplied;
    private final EventJournal journal;
    /** Null unless the subscriber is a mirror. */
    private final EventJournal.Cursor events;
    private final StreamSubscription subscription;
    private final EntryCursor run;
    private final ExpandableArrayBuffer message;
    private final LogRecordEncoder record = new LogRecordEncoder();
    private int length;
    /** The session of the last command in the message, whose names the subscriber then has; 0 for none. */
    private long namedSessionId;
    /** The records that the subscriber has of the entry at its position. */
    private int sentOfEntry;

    /**
     * @param message     may be shared with other subscribers.
     * @param sentOfEntry the records that a mirror has of its first entry; negative if the subscriber is no mirror.
     */
    LogRecords(
        final Replica replica,
        final StreamSubscription subscription,
        final EntryCursor run,
        final ExpandableArrayBuffer message,
        final int sentOfEntry)
    {
        this.unapplied = replica.unapplied();
        this.journal = replica.journal();
        this.events = sentOfEntry < 0 ? null : journal.new Cursor();
        this.subscription = subscription;
        this.run = run;
        this.message = message;
        this.sentOfEntry = Math.max(0, sentOfEntry);
    }

    /** The first entry of which the member knows all that the subscriber gets. */
    long completeFrom()
    {
        return Math.max(unapplied.completeFrom(), null == events ? 0 : journal.completeFrom());
    }

    /** Whether the subscriber has got a part of the entry at its position. */
    boolean isWithinEntry()
    {
        return sentOfEntry > 0;
    }

    /** Sends the run, which begins at the subscriber's position, and ends before an index. Returns whether all went. */
    boolean send(final long after)
    {
        length = 0;
        namedSessionId = 0;
        if (null != events)
        {
            events.seek(subscription.position());
        }
        for (int skipped = sentOfEntry; run.next(); skipped = 0)
        {
            if (!(null == events ? !hasCommand() || add(LogEvent.COMMAND, 0, 0, true) : addCalls(skipped)))
            {
                return false;
            }
        }
        if (length > 0)
        {
            return flush(after, 0);
        }
        if (subscription.isHalfSent())
        {
            // The run has ended before the unfinished command, at a damaged entry.
            return false;
        }
        subscription.position(after);
        sentOfEntry = 0;
        return true;
    }

    private boolean hasCommand()
    {
        if (!EntryType.isCommand(run.type()))
        {
            return false;
        }
        if (unapplied.contains(run.index()) || Sessions.isRelease(run))
        {
            CoverageMark.UNAPPLIED_LEFT_OUT.hit();
            return false;
        }
        return true;
    }

    /** Adds the command and the events of the present entry, in the order in which the state machine has got them. */
    private boolean addCalls(final int skipped)
    {
        final long index = run.index();
        boolean isCommandLeft = hasCommand();
        for (int ordinal = 0; isCommandLeft || events.isAt(index); ordinal++)
        {
            final boolean isCommand = isCommandLeft && (!events.isAt(index) || events.isAfterCommand());
            final int kind = isCommand ? LogEvent.COMMAND : events.kind();
            final long id = events.id();
            isCommandLeft &= !isCommand;
            if (!isCommand)
            {
                events.next();
            }
            if (ordinal >= skipped && !add(kind, id, ordinal, !isCommandLeft && !events.isAt(index)))
            {
                return false;
            }
        }
        return true;
    }

    /** Adds a record of the present entry. Returns false if the message before it has to wait. */
    private boolean add(final int kind, final long id, final int ordinal, final boolean isLast)
    {
        final boolean isOfCommand = LogEvent.COMMAND == (kind & ~LogEvent.SKIPPED);
        final boolean hasSender = isOfCommand && EntryType.BARE_COMMAND != run.type();
        final long sessionId = hasSender ? run.senderId() : 0;
        final int prefixLength = LogEvent.COMMAND == kind ? CommandLayout.prefixLength(run) : run.bodyLength();
        final int commandLength = run.bodyLength() - prefixLength;
        byte[] names = untoldNames(sessionId);
        if (length > 0 &&
            length + lengthOf(commandLength) + (null == names ? 0 : lengthOf(names.length)) > subscription.room())
        {
            if (!flush(run.index(), ordinal))
            {
                return false;
            }
            names = untoldNames(sessionId);
        }
        if (null != names)
        {
            message.putBytes(put(LogEvent.NAMES, sessionId, 0, names.length, ordinal, false), names);
        }
        namedSessionId = hasSender ? sessionId : namedSessionId;
        final long number = hasSender ? run.sequence() : isOfCommand ? 0 : id;
        final int at = put(kind, sessionId, number, commandLength, ordinal, isLast);
        message.putBytes(at, run.buffer(), run.bodyOffset() + prefixLength, commandLength);
        return true;
    }

    /** Each message has the names that it needs, so a message that has to wait is the same when it is made again. */
    private byte[] untoldNames(final long sessionId)
    {
        return null == events || sessionId <= 0 || sessionId == namedSessionId ? null : journal.namesOf(sessionId);
    }

    private static int lengthOf(final int bodyLength)
    {
        return BitUtil.align(LogRecordEncoder.BLOCK_LENGTH + bodyLength, Long.BYTES);
    }

    /** Returns the offset of the record's body. */
    private int put(
        final int kind,
        final long sessionId,
        final long number,
        final int bodyLength,
        final int ordinal,
        final boolean isLast)
    {
        final int at = length;
        length += lengthOf(bodyLength);
        message.checkLimit(length);
        message.putLong(length - Long.BYTES, 0);
        record.wrap(message, at)
            .index(run.index())
            .term(run.term())
            .token(run.token())
            .clusterTimeNs(run.clusterTimeNs())
            .sessionId(sessionId)
            .sequence(number)
            .length(bodyLength)
            .rulesVersion(null == events ? 0 : events.rulesVersion())
            .ordinal(ordinal)
            .kind((short)kind)
            .isLast((short)(isLast ? 1 : 0))
            .entryRules(null == events ? 0 : EngineServices.rulesOf(run, events.logRules()));
        return at + LogRecordEncoder.BLOCK_LENGTH;
    }

    /** Sends the message. The next one begins with the record of an entry that has this ordinal. */
    private boolean flush(final long index, final int ordinal)
    {
        if (!subscription.sendOrKeep(index, message, 0, length))
        {
            return false;
        }
        sentOfEntry = ordinal;
        length = 0;
        namedSessionId = 0;
        return true;
    }
}
