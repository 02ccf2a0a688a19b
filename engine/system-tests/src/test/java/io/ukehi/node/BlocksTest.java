package io.ukehi.node;

import static io.ukehi.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.client.ClientContext;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.protocol.Block;
import io.ukehi.statemachine.StateMachine;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntToLongFunction;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands and replies of odd lengths share blocks, and still begin at multiples of 8. */
@Timeout(60)
class BlocksTest
{
    private static final int COUNT = 5000;

    private final List<String> faults = new CopyOnWriteArrayList<>();
    private final Bodies commands = new Bodies();
    private final Bodies replies = new Bodies();

    @TempDir
    private Path directory;

    private static int lengthOf(final int number)
    {
        return 0 == number % 700 ? 3001 : number % 41;
    }

    private static UnsafeBuffer bytesOf(final int number)
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[lengthOf(number)]);
        for (int i = 0; i < bytes.capacity(); i++)
        {
            bytes.putByte(i, (byte)(number + i));
        }
        return bytes;
    }

    /** Checks the commands or the replies in their order. */
    private final class Bodies
    {
        final AtomicInteger count = new AtomicInteger();
        /** Those that lay right behind the one before, without a head between them. */
        int neighbourCount;
        private long nextAddress;

        void check(final DirectBuffer buffer, final int offset, final int length, final int prefixLength)
        {
            final int number = count.get() + 1;
            final long address = buffer.addressOffset() + offset;
            if (0 != address % Long.BYTES || 0 != bytesOf(number).compareTo(new UnsafeBuffer(buffer, offset, length)))
            {
                faults.add("body " + number + " of " + length + " bytes at " + address);
            }
            neighbourCount += address == nextAddress + prefixLength ? 1 : 0;
            nextAddress = address + Block.roomOf(length);
            count.set(number);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"udp", "ipc", "named", "embedded"})
    void shouldKeepCommandsAndRepliesAlignedInTheirBlocks(final String way) throws Exception
    {
        final StateMachine echo = (header, buffer, offset, length, reply) ->
        {
            commands.check(buffer, offset, length, 0);
            reply.put(buffer, offset, length);
        };
        try (TestCluster cluster = new TestCluster(directory, 1))
        {
            final UkehiNode node = cluster.settings(context -> context.stateMachine(echo).commandListener(
                (id, outcome, index, token, buffer, offset, length) -> replies.check(buffer, offset, length, 0)))
                .start().awaitLeader();
            if ("embedded".equals(way))
            {
                send(number -> node.offer(bytesOf(number), 0, lengthOf(number)), Thread::yield);
            }
            else
            {
                sendByClient(way, "ipc".equals(way) ?
                    new ClientContext().endpoints("1=ipc").responseChannel("aeron:ipc")
                    .aeronDirectoryName(node.context().aeronDirectoryName()) :
                    new ClientContext().endpoints(cluster.endpoints()));
            }
            assertEquals(List.of(), cluster.errors());
        }
        assertEquals(List.of(), faults);
        assertTrue(commands.neighbourCount > 0, "commands share blocks");
    }

    private void sendByClient(final String way, final ClientContext context)
    {
        final boolean isNamed = "named".equals(way);
        try (UkehiClient client = UkehiClient.connect(isNamed ? context.sender("a") : context))
        {
            final ReplyListener listener = (id, outcome, code, index, token, buffer, offset, length) ->
                replies.check(buffer, offset, length, isNamed ? Long.BYTES : 0);
            send(number -> isNamed ? client.offer(number, bytesOf(number), 0, lengthOf(number)) :
                client.offer(bytesOf(number), 0, lengthOf(number)), () -> client.poll(listener));
        }
        assertTrue(replies.neighbourCount > 0, "replies share blocks");
    }

    private void send(final IntToLongFunction offer, final Runnable poll)
    {
        final AtomicInteger sent = new AtomicInteger();
        await(() ->
        {
            while (sent.get() < COUNT && offer.applyAsLong(sent.get() + 1) > 0)
            {
                sent.incrementAndGet();
            }
            poll.run();
            return COUNT == replies.count.get();
        });
    }
}
