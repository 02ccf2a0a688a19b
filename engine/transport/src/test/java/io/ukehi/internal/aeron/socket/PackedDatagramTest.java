package io.ukehi.internal.aeron.socket;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class PackedDatagramTest
{
    private final PackedDatagram packed = new PackedDatagram(1408);
    private final ByteBuffer data = ByteBuffer.allocate(64);

    private void hear(final Long tag)
    {
        packed.onStatusMessage(new StatusMessageFlyweight(ByteBuffer.allocate(64)).groupTag(tag));
        new HeaderFlyweight(data).headerType(HeaderFlyweight.HDR_TYPE_DATA);
    }

    /** The seal is for the reader of the first frame. */
    @Test
    void shouldHaveNoRoomForAFrameThatAnotherProcessMayRead()
    {
        hear(PackedDatagram.TAG);
        packed.add(data, 1);

        assertTrue(packed.hasRoomFor(data, 1));
        assertFalse(packed.hasRoomFor(data, 2));
    }

    @Test
    void shouldDropWhatWaitsWhenAnotherProgramTakesThePort()
    {
        hear(PackedDatagram.TAG);
        assertTrue(packed.isFor(data));
        packed.add(data, 0);
        hear(5L);

        assertTrue(packed.isEmpty());
        assertFalse(packed.isFor(data));
    }
}
