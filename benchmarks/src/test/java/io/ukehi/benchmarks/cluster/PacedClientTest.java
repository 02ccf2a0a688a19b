package io.ukehi.benchmarks.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.internal.cli.load.EchoListener;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class PacedClientTest
{
    private final List<Long> offeredAtUs = new ArrayList<>();
    private long nowUs;

    @Test
    void shouldOfferAllThatIsDueOnceInEachGap()
    {
        final PacedClient client = new PacedClient(new ForwardingClient()
        {
            @Override
            public boolean offer(final DirectBuffer buffer, final int offset, final int length)
            {
                return offeredAtUs.add(nowUs);
            }

            @Override
            public int poll(final EchoListener listener)
            {
                return 0;
            }
        }, () -> 1000 * nowUs);
        final UnsafeBuffer command = new UnsafeBuffer(new byte[Long.BYTES]);

        for (long dueUs = 0; nowUs <= 400; nowUs++)
        {
            for (; dueUs <= nowUs; dueUs += 70)
            {
                command.putLong(0, 1000 * dueUs, ByteOrder.LITTLE_ENDIAN);
                if (!client.offer(command, 0, Long.BYTES))
                {
                    break;
                }
            }
        }

        assertEquals(List.of(0L, 200L, 200L, 400L, 400L, 400L), offeredAtUs);
    }
}
