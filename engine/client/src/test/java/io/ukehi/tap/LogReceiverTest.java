package io.ukehi.tap;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ukehi.codecs.client.LogRecordEncoder;
import io.ukehi.codecs.client.SourceKind;
import io.ukehi.codecs.client.StreamCode;
import io.ukehi.internal.mirror.LogEvent;
import io.ukehi.internal.observe.EntryRules;
import io.ukehi.push.Position;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** What a mirror makes of the data of a member, whose part the test plays. */
class LogReceiverTest implements LogReceiver.Link, StateMachine
{
    private final List<String> calls = new ArrayList<>();
    private MirrorListener listener = MirrorListener.feeding(this);
    private LogReceiver receiver;
    private long subscriptionId;
    private SourceKind source;
    private long sentLength;
    private int lowestVersion;
    private RuntimeException fault;

    @Test
    void shouldKeepThePositionOfAMirrorThatTakesNoSnapshot()
    {
        listener = (header, buffer, offset, length) -> {};
        open(Position.ofIndex(5));

        assertThrows(LogGoneException.class, () -> beginSnapshot(2));

        assertEquals(Position.ofIndex(5), receiver.position());
        poll(() -> {});
        assertEquals(SourceKind.LOG, source);
    }

    @Test
    void shouldTellACopyTheLowerVersionOfASecondSnapshotFromAnotherSubscriber()
    {
        open(Position.ofIndex(1));
        beginSnapshot(2);
        open(receiver.position());
        sendTerms(0);
        poll(() -> answer(StreamCode.ENDED, 9, new UnsafeBuffer()));

        assertEquals(List.of("version 2", "load", "version 0", "load"), calls);
        assertEquals(10, receiver.nextIndex());
    }

    @Test
    void shouldRefuseToFeedACopyThatWouldMissCallsOrGetThemTwice()
    {
        assertThrows(IllegalArgumentException.class, () -> open(Position.ofIndex(2)));
        open(Position.ofIndex(1));
        sendRecord(1, LogEvent.COMMAND, 0);
        open(receiver.position());
        sendRecord(2, LogEvent.COMMAND, 0);

        assertThrows(IllegalArgumentException.class, () -> open(Position.ofIndex(1)));
    }

    @Test
    void shouldNotRepeatACallInWhichTheCopyHasThrown()
    {
        fault = new ArithmeticException();
        open(Position.ofIndex(1));

        assertThrows(ArithmeticException.class, () -> sendRecord(1, LogEvent.COMMAND, 0));

        assertSame(fault, assertThrows(IllegalStateException.class, () -> poll(() -> {})).getCause());
    }

    @Test
    void shouldRefuseAVersionThatTheCopyNoLongerHas()
    {
        lowestVersion = 1;
        open(Position.ofIndex(1));

        assertThrows(IllegalStateException.class, () -> sendRecord(1, LogEvent.NEW_TERM, 0));
    }

    @Test
    void shouldGiveACopyAnEmptyReplyAndTheRulesOfEachEntry()
    {
        open(Position.ofIndex(1));
        sendRecord(1, LogEvent.COMMAND, 0);
        sendRecord(2, LogEvent.LOG_RULES, 0);
        sendRecord(3, LogEvent.COMMAND, EntryRules.OLD_LOG);

        assertEquals(List.of("0 false", "0 true"), calls);
        assertFalse(EntryRules.isOldLog());
    }

    private void open(final Position from)
    {
        subscriptionId = 0;
        receiver = new LogReceiver(from, 65_536, 1_000_000_000, () -> 0);
        receiver.onConnected(this, 0);
        poll(() -> {});
    }

    private void poll(final Runnable arrival)
    {
        receiver.listener(listener);
        arrival.run();
        receiver.doWork(0);
        receiver.listener(null);
        receiver.rethrow();
    }

    private void answer(final StreamCode code, final long position, final DirectBuffer data)
    {
        final long before = sentLength;
        sentLength += data.capacity();
        receiver.receiverOf(subscriptionId)
            .onStreamData(subscriptionId, before, 0, position, 0, code, data, 0, data.capacity(), 0);
    }

    private void sendRecord(final long index, final int kind, final int rules)
    {
        final UnsafeBuffer data = new UnsafeBuffer(new byte[LogRecordEncoder.BLOCK_LENGTH]);
        new LogRecordEncoder().wrap(data, 0).index(index).kind((short)kind).isLast((short)1).entryRules(rules);
        poll(() -> answer(StreamCode.DATA, index + 1, data));
    }

    private void beginSnapshot(final int version)
    {
        poll(() -> answer(StreamCode.POSITION_GONE, 8, new UnsafeBuffer()));
        sendTerms(version);
    }

    private void sendTerms(final int version)
    {
        final UnsafeBuffer data = new UnsafeBuffer(new byte[16]);
        data.putInt(Integer.BYTES, version, LITTLE_ENDIAN);
        poll(() -> answer(StreamCode.DATA, 9, data));
    }

    @Override
    public boolean send(
        final long id, final SourceKind kind, final long history, final long position, final long credit,
        final DirectBuffer bytes)
    {
        sentLength = id == subscriptionId ? sentLength : 0;
        subscriptionId = id;
        source = kind;
        return true;
    }

    @Override
    public void leave(final String reason, final long nowNs)
    {
        throw new AssertionError(reason);
    }

    @Override
    public void onLeaving(final long nowNs)
    {
        leave("leaving", nowNs);
    }

    @Override
    public boolean isLastToTry()
    {
        return true;
    }

    @Override
    public boolean onNothingThere()
    {
        return true;
    }

    @Override
    public void onProgress()
    {
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        calls.add(reply.buffer(1).getByte(0) + " " + EntryRules.isOldLog());
        reply.put(new byte[]{7});
        if (null != fault)
        {
            throw fault;
        }
    }

    @Override
    public int rulesVersion()
    {
        return 2;
    }

    @Override
    public int lowestRulesVersion()
    {
        return lowestVersion;
    }

    @Override
    public void onRulesVersion(final int version)
    {
        calls.add("version " + version);
    }

    @Override
    public SnapshotLoader onLoadSnapshot()
    {
        calls.add("load");
        return (buffer, offset, length) -> {};
    }
}
