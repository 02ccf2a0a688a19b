package io.ukehi.sim.stepped;

import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.codecs.client.MessageHeaderDecoder;
import io.ukehi.codecs.client.QueryReplyDecoder;
import io.ukehi.internal.aeron.encryption.Caller;
import io.ukehi.internal.client.link.ClientAccess;
import io.ukehi.internal.client.link.ClientEndpoint;
import io.ukehi.internal.client.link.ClientPort;
import io.ukehi.internal.connection.FragmentReceiver;
import io.ukehi.internal.connection.MemoryOutlet;
import io.ukehi.internal.connection.Outlet;
import io.ukehi.internal.connection.TermLengths;
import io.ukehi.internal.transport.FrontendPort;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.SimAddresses;
import io.ukehi.sim.environment.SimClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NoOpIdleStrategy;

/** The port of a client or a member in a network without delays and limits. */
public final class PerfectPort implements ClientPort, FrontendPort
{
    private static final int CLIENT_STREAM_ID = 4000;

    /** While this is true, nobody gets what this port has sent, as with a media driver in a busy duty cycle. */
    public BooleanSupplier isBusy = () -> false;
    /** Whether the next answer to a query is lost. */
    public boolean losesAnswer;

    private final Map<String, PerfectPort> network;
    private final String channel;
    private final SimRandom random;
    private final List<Link> incoming = new ArrayList<>();
    private final List<Link> outgoing = new ArrayList<>();
    /** Of a client. */
    private FragmentReceiver receiver;
    private boolean isDown;

    /** @param network the ports by their channels. */
    PerfectPort(final Map<String, PerfectPort> network, final String address, final SimRandom random)
    {
        this.network = network;
        this.channel = SimAddresses.channelOf(address);
        this.random = random;
        network.put(channel, this);
    }

    /** The settings of a client at a new port, with the endpoints of the members 1 to {@code size}. */
    public static ClientContext newClient(
        final Map<String, PerfectPort> network, final String address, final SimRandom random, final int size)
    {
        final PerfectPort port = new PerfectPort(network, address, random);
        final ClientContext context = new ClientContext()
            .endpoints(SimAddresses.endpoints(IntStream.rangeClosed(1, size).toArray()))
            .clusterId(SimAddresses.CLUSTER_ID).embeddedDriver(true);
        ClientAccess.of(ClientContext.class, AsyncClient.class).ports(context, (settings, receiver, listener) ->
        {
            port.receiver = receiver;
            return port;
        });
        return context;
    }

    /** Takes new connections again after {@link #close()}. */
    void listen()
    {
        isDown = false;
    }

    private final class Link extends MemoryOutlet
    {
        Link(final int image)
        {
            super(image, TermLengths.LONG);
        }

        boolean isHeld()
        {
            return isBusy.getAsBoolean();
        }

        @Override
        public int offer(
            final DirectBuffer head, final int offset, final int length,
            final DirectBuffer rest, final int restOffset, final int restLength)
        {
            final boolean isLost = losesAnswer &&
                QueryReplyDecoder.TEMPLATE_ID == new MessageHeaderDecoder().wrap(head, offset).templateId();
            losesAnswer &= !isLost;
            return isLost ? SENT : super.offer(head, offset, length, rest, restOffset, restLength);
        }

        /** No client changes its address. */
        @Override
        public boolean isTo(final String otherChannel, final int streamId)
        {
            return true;
        }
    }

    @Override
    public Outlet open(final String toChannel, final int streamId)
    {
        final PerfectPort to = network.get(toChannel.split("\\|")[0]);
        final Link link = new Link(to.incoming.size() + 1);
        if (to.isDown)
        {
            link.close();
            return link;
        }
        to.incoming.add(link);
        outgoing.add(link);
        return link;
    }

    @Override
    public Outlet open(final ClientEndpoint member, final int termLength, final boolean isGrowth)
    {
        return open(member.channel(), member.streamId());
    }

    @Override
    public int poll(final FragmentReceiver remote, final FragmentReceiver local, final int fragmentLimit)
    {
        int count = 0;
        for (int i = 0; i < incoming.size(); i++)
        {
            count += incoming.get(i).isHeld() ? 0 : incoming.get(i).deliver(remote, fragmentLimit);
        }
        return count;
    }

    @Override
    public int poll()
    {
        return poll(receiver, null, Integer.MAX_VALUE);
    }

    @Override
    public TermLengths termLengths()
    {
        return new TermLengths(TermLengths.LONG, TermLengths.LONG, TermLengths.DEFAULT.tickNs());
    }

    @Override
    public boolean hasImage(final int image)
    {
        return true;
    }

    @Override
    public String responseChannel(final ClientEndpoint member)
    {
        return channel;
    }

    @Override
    public int responseStreamId(final ClientEndpoint member)
    {
        return CLIENT_STREAM_ID;
    }

    @Override
    public long randomId()
    {
        return random.nextLong() >>> 1 | 1;
    }

    @Override
    public long epochNs()
    {
        return SimClock.EPOCH_NS;
    }

    @Override
    public String processName()
    {
        return "a simulated process";
    }

    @Override
    public Caller caller()
    {
        return null;
    }

    @Override
    public IdleStrategy idleStrategy()
    {
        return NoOpIdleStrategy.INSTANCE;
    }

    @Override
    public boolean isReadOnly()
    {
        return false;
    }

    @Override
    public String keyProblems()
    {
        return null;
    }

    @Override
    public boolean isClosed()
    {
        return false;
    }

    @Override
    public int doWork(final FragmentReceiver remote, final FragmentReceiver local)
    {
        return 0;
    }

    @Override
    public void doWork(final boolean isSilent, final long nowNs)
    {
    }

    @Override
    public void onWork()
    {
    }

    @Override
    public void onHeld(final long ns)
    {
    }

    @Override
    public void send()
    {
    }

    @Override
    public void pause()
    {
    }

    @Override
    public void wake()
    {
    }

    @Override
    public void close()
    {
        isDown = true;
        incoming.forEach(Link::abandon);
        outgoing.forEach(Link::close);
    }
}
