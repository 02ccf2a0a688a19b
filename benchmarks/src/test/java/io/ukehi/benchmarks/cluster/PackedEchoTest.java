package io.ukehi.benchmarks.cluster;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.ukehi.internal.cli.load.EchoClient;
import io.ukehi.internal.cli.load.EchoListener;
import io.ukehi.internal.cli.load.EchoStateMachine;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NoOpIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class PackedEchoTest
{
    private static final int COMMANDS_OF_MESSAGE = PackedEcho.MAX_LENGTH / (Character.BYTES + Comparison.LENGTH);

    private final List<Long> stamps = new ArrayList<>();
    private final EchoClient client = new PackedEcho.Client(new Loop());
    private int replyCount;
    private boolean isBackPressured;

    @Test
    void shouldApplyAndAnswerEachCommandOfAMessage()
    {
        assertTrue(offer(1, 64) && offer(2, 9) && offer(EchoStateMachine.COUNT_STAMP, 64) && offer(3, 300));
        client.poll(EchoListener.NONE);
        client.poll(EchoListener.NONE);

        assertEquals(List.of(1L, 2L, EchoStateMachine.COUNT_STAMP + 2, 3L), stamps);
        assertEquals(1, replyCount);
    }

    @Test
    void shouldLoseNoCommandWhenAFullMessageHasToWait()
    {
        isBackPressured = true;
        int count = 0;
        while (offer(count, Comparison.LENGTH))
        {
            count++;
        }
        assertEquals(COMMANDS_OF_MESSAGE, count);

        isBackPressured = false;
        assertTrue(offer(count, Comparison.LENGTH));
        client.poll(EchoListener.NONE);
        client.poll(EchoListener.NONE);

        assertEquals(LongStream.rangeClosed(0, count).boxed().toList(), stamps);
        assertEquals(2, replyCount);
    }

    private boolean offer(final long stamp, final int length)
    {
        final UnsafeBuffer command = new UnsafeBuffer(new byte[length]);
        command.putLong(0, stamp, LITTLE_ENDIAN);
        return client.offer(command, 0, length);
    }

    private static <T> T stub(final Class<T> type, final InvocationHandler handler)
    {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, handler));
    }

    /** Hands each message to the service, and unpacks what that offers to the session. */
    private final class Loop implements EchoClient
    {
        private final PackedEcho.Service service = new PackedEcho.Service();
        private final ClientSession session = stub(ClientSession.class, (proxy, method, args) ->
        {
            PackedEcho.unpack((DirectBuffer)args[0], (int)args[1], (int)args[2], stamps::add);
            return (long)++replyCount;
        });

        Loop()
        {
            service.onStart(stub(Cluster.class, (proxy, method, args) -> NoOpIdleStrategy.INSTANCE), null);
        }

        @Override
        public boolean offer(final DirectBuffer buffer, final int offset, final int length)
        {
            if (!isBackPressured)
            {
                service.onSessionMessage(session, 0, buffer, offset, length, null);
            }
            return !isBackPressured;
        }

        @Override
        public int poll(final EchoListener listener)
        {
            return 0;
        }

        @Override
        public int leaderId()
        {
            return 1;
        }

        @Override
        public void close()
        {
        }
    }
}
