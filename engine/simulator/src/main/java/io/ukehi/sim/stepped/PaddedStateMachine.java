package io.ukehi.sim.stepped;

import io.ukehi.codecs.entry.CommandEntryDecoder;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A state machine with a state of a given length, which costs nothing to keep: a counter, and padding. */
public final class PaddedStateMachine implements StateMachine
{
    /** @param isPausing whether commands wait while the state machine writes a snapshot. */
    public record Settings(int stateLength, boolean hasDigest, boolean isPausing)
    {
    }

    private static final int RECORD_LENGTH = 1024;
    private static final int FRAME_HEADER_LENGTH = 48;

    /** Bytes that the applied commands have in the log. */
    public long position;
    /** The position of the last snapshot that was begun or loaded. */
    public long snapshotPosition;
    /** Whether the open snapshot has begun to write. */
    public boolean isWriting;

    private final Settings settings;
    private final Runnable beforeFreezing;

    public PaddedStateMachine(final Settings settings, final Runnable beforeFreezing)
    {
        this.settings = settings;
        this.beforeFreezing = beforeFreezing;
    }

    /** For the final check. */
    public static FinalCheck.Program<PaddedStateMachine> program(final Settings settings)
    {
        return new FinalCheck.Program<>()
        {
            @Override
            public PaddedStateMachine newMachine()
            {
                return new PaddedStateMachine(settings, () -> {});
            }

            @Override
            public long stateOf(final PaddedStateMachine machine)
            {
                return machine.position;
            }

            @Override
            public byte[] command()
            {
                return new byte[1];
            }
        };
    }

    public static int frameLength(final int payloadLength)
    {
        return FRAME_HEADER_LENGTH + payloadLength + Long.BYTES - 1 & -Long.BYTES;
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        position += frameLength(CommandEntryDecoder.BLOCK_LENGTH + length);
    }

    @Override
    public long stateSize()
    {
        return settings.stateLength();
    }

    @Override
    public long stateDigest()
    {
        return settings.hasDigest() ? position + 1 : 0;
    }

    @Override
    public boolean isAppliedDuringSnapshot()
    {
        return !settings.isPausing();
    }

    @Override
    public SnapshotTask onTakeSnapshot()
    {
        beforeFreezing.run();
        final UnsafeBuffer record = new UnsafeBuffer(new byte[RECORD_LENGTH]);
        record.putLong(0, position);
        return new SnapshotTask()
        {
            // With the headers of records and chunks, the files have about the length of the state.
            private int left = Math.max(1, settings.stateLength() / (RECORD_LENGTH * 51 / 50));

            @Override
            public boolean doWork(final SnapshotWriter writer)
            {
                isWriting = true;
                while (left > 0 && writer.write(record, 0, RECORD_LENGTH))
                {
                    left--;
                }
                return 0 == left;
            }

            @Override
            public void close()
            {
                isWriting = false;
            }
        };
    }

    @Override
    public SnapshotLoader onLoadSnapshot()
    {
        return (buffer, offset, length) ->
        {
            position = buffer.getLong(offset);
            snapshotPosition = position;
        };
    }
}
