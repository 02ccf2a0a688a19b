package io.ukehi.internal.client.link;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.connection.MemoryOutlet;
import io.ukehi.internal.connection.TermLengths;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RequestPublisherTest
{
    private final MemoryOutlet outlet = new MemoryOutlet(0, TermLengths.SHORT);
    private final ClientPort port = (ClientPort)Proxy.newProxyInstance(
        ClientPort.class.getClassLoader(), new Class<?>[] {ClientPort.class},
        (proxy, method, args) -> switch (method.getName())
        {
            case "open" -> outlet;
            case "termLengths" -> TermLengths.DEFAULT;
            case "responseChannel" -> "aeron:ipc";
            case "responseStreamId" -> 101;
            case "randomId" -> 1L;
            default -> null;
        });

    /** The client follows no announcement of a member while it waits for that member's answer to a Connect. */
    @Test
    void shouldWaitForAnAnswerOnlyIfAConnectWasSent()
    {
        final LinkSettings settings = new LinkSettings(
            (ignored, receiver, listener) -> port, null, false, false, null, null, null, null, false,
            List.of(new ClientEndpoint(1, "aeron:ipc", 100)), 0, null, 0, TermLengths.SHORT, 1, null, false);
        try (ClientTransport transport = new ClientTransport(settings, 1, 0, null, null, 0))
        {
            IntStream.range(0, 3).forEach(i -> transport.doWork(false, 0));
            final Member member = transport.firstMember();

            outlet.capacity = 0;
            assertFalse(transport.requests().connect(member, 1));
            assertFalse(member.isConnecting);

            outlet.capacity = 1;
            assertTrue(transport.requests().connect(member, 2));
            assertFalse(transport.requests().connect(member, 3));
            assertTrue(member.isConnecting);
        }
    }
}
