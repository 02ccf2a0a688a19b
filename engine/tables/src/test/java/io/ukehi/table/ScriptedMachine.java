package io.ukehi.table;

import io.ukehi.internal.os.DirectBuffers;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SessionEnd;
import io.ukehi.statemachine.SnapshotLoader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

/** A machine whose callbacks a test supplies, with the little of an engine that it needs. */
final class ScriptedMachine extends TableMachine implements AutoCloseable
{
    static final int[] NUMBERS = {1, 7, MAX_TABLE_NUMBER};

    final List<BufferTable> all = new ArrayList<>();
    final BufferTable table;
    final RecordingEngine engine = new RecordingEngine();
    /** The events that were refused, each with its id and reason. */
    final List<String> refusedEvents = new ArrayList<>();
    Runnable afterRefusal = () -> {};
    private Runnable script;
    private RefusedException refusal;

    ScriptedMachine()
    {
        this(Long.MAX_VALUE, NUMBERS);
    }

    ScriptedMachine(final long capacity, final int... numbers)
    {
        super(capacity);
        for (final int number : numbers)
        {
            all.add(table(number));
        }
        table = all.getFirst();
        onStart(engine);
    }

    static UnsafeBuffer wrap(final byte[] bytes)
    {
        // The offset 1 finds code that ignores offsets.
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[1 + bytes.length]);
        buffer.putBytes(1, bytes);
        return buffer;
    }

    static byte[] bytes(final DirectBuffer buffer)
    {
        return DirectBuffers.copyOf(buffer, 0, buffer.capacity());
    }

    static byte[] key(final int number)
    {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    static boolean put(final BufferTable table, final byte[] key, final byte[] value)
    {
        return table.put(wrap(key), 1, key.length, wrap(value), 1, value.length);
    }

    static boolean remove(final BufferTable table, final byte[] key)
    {
        return table.remove(wrap(key), 1, key.length);
    }

    /** Null if there is no row. */
    static byte[] get(final BufferTable table, final byte[] key)
    {
        final ExpandableArrayBuffer value = new ExpandableArrayBuffer();
        final int length = table.get(wrap(key), 1, key.length, value, 1);
        assertEquals(length, table.valueLength(wrap(key), 1, key.length));
        return BufferTable.NOT_FOUND == length ? null : Arrays.copyOfRange(value.byteArray(), 1, 1 + length);
    }

    /** Applies a command. Returns why it was refused, or null. */
    RefusedException.Reason command(final Runnable command)
    {
        script = command;
        refusal = null;
        onCommand(engine, engine.reply, 0, 0, engine);
        return null == refusal ? null : refusal.reason();
    }

    /** Gives the keys {@code from} to below {@code to} values of a length, in commands that are short enough. */
    void fill(final int from, final int to, final int valueLength)
    {
        for (int i = from; i < to; i++)
        {
            final byte[] key = key(i);
            assertNull(command(() -> put(table, key, new byte[valueLength])));
        }
    }

    /** Lets a script answer the callback that the second argument causes. */
    void during(final Runnable callback, final Runnable cause)
    {
        script = callback;
        cause.run();
    }

    /** All records of a snapshot. */
    List<byte[]> snapshot()
    {
        final SlicedSnapshot snapshot = new SlicedSnapshot(this);
        snapshot.complete();
        return snapshot.records;
    }

    void load(final List<byte[]> records)
    {
        final SnapshotLoader loader = onLoadSnapshot();
        records.forEach(record -> loader.onRecord(wrap(record), 1, record.length));
        loader.onEnd();
    }

    long allocatedBytes()
    {
        return tables().arena.allocatedBytes();
    }

    @Override
    protected void apply(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        script.run();
    }

    @Override
    protected void onRefused(
        final RefusedException cause, final CommandHeader header, final DirectBuffer buffer, final int offset,
        final int length, final Reply reply)
    {
        refusal = cause;
        afterRefusal.run();
    }

    @Override
    protected boolean query(
        final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        script.run();
        return true;
    }

    @Override
    protected void applyTimer(final CommandHeader header, final long timerId)
    {
        script.run();
    }

    @Override
    protected void applySessionOpened(final long sessionId, final long clusterTimeNs)
    {
        script.run();
    }

    @Override
    protected void applySessionClosed(final long sessionId, final long clusterTimeNs, final SessionEnd reason)
    {
        script.run();
    }

    @Override
    protected void applyNewTerm(final CommandHeader header)
    {
        script.run();
    }

    @Override
    protected void onEventRefused(final RefusedException cause, final Event event, final long id, final long timeNs)
    {
        refusedEvents.add(event + " " + id + " " + cause.reason());
        afterRefusal.run();
    }

    @Override
    public void close()
    {
        onStop();
    }
}
