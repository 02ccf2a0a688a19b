package io.ukehi.internal.aeron.offload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class ContiguousFramesTest
{
    private static final int HEADER = DataHeaderFlyweight.HEADER_LENGTH;
    private static final int SETUP_LENGTH = 40;

    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[4096]);
    private final DataHeaderFlyweight header = new DataHeaderFlyweight();
    private int end;

    private void add(final int type, final int length, final int lengthHere, final int streamId, final int termOffset)
    {
        header.wrap(buffer, end, HEADER);
        header.termOffset(termOffset).sessionId(7).streamId(streamId).termId(3).frameLength(length).headerType(type);
        end += lengthHere;
    }

    private void addData(final int length, final int streamId, final int termOffset)
    {
        add(HeaderFlyweight.HDR_TYPE_DATA, length, (length + 31) / 32 * 32, streamId, termOffset);
    }

    private List<Integer> runs()
    {
        final List<Integer> lengths = new ArrayList<>();
        for (int at = 0; at < end; at += lengths.getLast())
        {
            lengths.add(ContiguousFrames.length(buffer, at, end));
        }
        return lengths;
    }

    @Test
    void shouldTakeFramesThatFollowEachOtherAtOnce()
    {
        addData(100, 1, 0);
        addData(96, 1, 128);
        addData(33, 1, 224);
        assertEquals(List.of(288), runs());
    }

    @Test
    void shouldEndBeforeAGapOrAnotherStream()
    {
        addData(96, 1, 0);
        addData(96, 1, 128);
        addData(96, 2, 224);
        assertEquals(List.of(96, 96, 96), runs());
    }

    /** A heartbeat has no length, and its flags say whether the stream has ended. */
    @Test
    void shouldLeaveAHeartbeatAlone()
    {
        add(HeaderFlyweight.HDR_TYPE_DATA, 0, HEADER, 1, 0);
        addData(96, 1, 0);
        add(HeaderFlyweight.HDR_TYPE_DATA, 0, HEADER, 1, 96);
        assertEquals(List.of(HEADER, 96, HEADER), runs());
    }

    /** Data follows a heartbeat at its own position. If that datagram is lost, the next may seem to follow it. */
    @Test
    void shouldLeaveAHeartbeatAloneWhenADatagramIsLost()
    {
        add(HeaderFlyweight.HDR_TYPE_DATA, 0, HEADER, 1, 0);
        addData(96, 1, HEADER);
        assertEquals(List.of(HEADER, 96), runs());
    }

    /** Of padding only the header is sent, and the next datagram is of the next term buffer. */
    @Test
    void shouldEndAfterPadding()
    {
        addData(96, 1, 0);
        add(HeaderFlyweight.HDR_TYPE_PAD, 1024, HEADER, 1, 96);
        addData(96, 1, 1120);
        assertEquals(List.of(96 + HEADER, 96), runs());
    }

    @Test
    void shouldLeaveASetupAlone()
    {
        add(HeaderFlyweight.HDR_TYPE_SETUP, SETUP_LENGTH, SETUP_LENGTH, 1, 0);
        add(HeaderFlyweight.HDR_TYPE_SETUP, SETUP_LENGTH, SETUP_LENGTH, 1, 0);
        add(HeaderFlyweight.HDR_TYPE_DATA, 0, HEADER, 1, 0);
        assertEquals(List.of(SETUP_LENGTH, SETUP_LENGTH, HEADER), runs());
    }

    @Test
    void shouldTakeEverythingThatIsNoFrame()
    {
        addData(Integer.MAX_VALUE - 40, 1, 0);
        end = 203;
        assertEquals(List.of(203), runs());
        end = 0;
        addData(-5, 1, 0);
        end = 203;
        assertEquals(List.of(203), runs());
        end = 0;
        addData(96, 1, 0);
        end += 3;
        assertEquals(List.of(96, 3), runs());
    }
}
