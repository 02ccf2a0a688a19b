package io.ukehi.internal.client.link;

import io.aeron.ChannelUri;
import io.aeron.driver.media.UdpChannel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.AutoClose;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.util.concurrent.Semaphore;

import static io.ukehi.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** A test cannot change this machine's addresses, so a name moves between those of loopback. Nothing is sent. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RouteTest
{
    private final Semaphore answers = new Semaphore(Integer.MAX_VALUE);
    @AutoClose
    private final RouteThreads threads = new RouteThreads();
    private final Route route =
        new Route(new ClientEndpoint(1, "aeron:udp?endpoint=member:9101", 100), this::find, threads, Route::probe);
    private volatile String address;
    private InetAddress local;

    private InetAddress find(final String host) throws UnknownHostException
    {
        final String found = address;
        answers.acquireUninterruptibly();
        if (null == found)
        {
            throw new UnknownHostException(host);
        }
        return InetAddress.getByName(found);
    }

    /** Moves, and returns the text by which a driver tells its sockets apart. */
    private String socketAt(final String next) throws UnknownHostException
    {
        address = next;
        final InetAddress expected = InetAddress.getByName(next);
        await(() ->
        {
            route.refresh();
            return expected.equals(route.check());
        });
        final ChannelUri channel = ChannelUri.parse("aeron:udp?endpoint=" + next + ":9101");
        route.beforeOpen(channel);
        return UdpChannel.parse(channel.toString()).canonicalForm();
    }

    @Test
    void shouldAskForAnotherSocketWhenTheAddressChangesOrComesBack() throws Exception
    {
        assumeTrue(null != NetworkInterface.getByInetAddress(InetAddress.getByName("::1")), "this machine has IPv6");
        final String first = socketAt("127.0.0.1");
        assertEquals(first, socketAt("127.0.0.1"));

        assertNotEquals(UdpChannel.parse("aeron:udp?endpoint=[::1]:9101").canonicalForm(), socketAt("[::1]"));
        assertNotEquals(first, socketAt("127.0.0.1"));
    }

    @Test
    void shouldNeitherWaitNorGuessWhenTheNameServiceIsSlow()
    {
        answers.drainPermits();
        route.refresh();
        await(answers::hasQueuedThreads);
        address = "127.0.0.1";

        assertNull(route.check());
        assertFalse(route.isKnownOnlyToDriver());

        answers.release(2);
        await(() ->
        {
            assertFalse(route.isKnownOnlyToDriver());
            return null != route.check();
        });
    }

    @Test
    void shouldAskTheKernelItselfWhileTheNameServiceHangs() throws Exception
    {
        final Route moved = new Route(route.member, this::find, lookUp -> {}, (to, port) -> local);
        address = "127.0.0.1";
        local = InetAddress.getByName("127.0.0.2");
        moved.lookUp();
        moved.refresh();

        local = InetAddress.getByName("127.0.0.3");
        moved.refresh();

        assertEquals(local, moved.recall());
    }

    @Test
    void shouldStopWaitingForANameWhenOnlyTheDriverKnowsIt()
    {
        await(route::isKnownOnlyToDriver);
    }
}
