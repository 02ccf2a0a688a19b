package io.ukehi.sim.world;

import io.ukehi.codecs.client.ConnectReplyDecoder;
import io.ukehi.codecs.client.MessageHeaderDecoder;
import io.ukehi.internal.client.link.ClientEndpoint;
import io.ukehi.internal.client.link.ClientPort;
import io.ukehi.internal.client.link.LinkSettings;
import io.ukehi.internal.connection.FragmentReceiver;
import io.ukehi.internal.connection.Outlet;
import io.ukehi.internal.connection.TermLengths;
import io.ukehi.sim.FaultKind;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.SimAddresses;
import io.ukehi.sim.environment.SimClock;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;

import java.util.ArrayList;
import java.util.List;

/** The machine of a {@link User}: its clock, its address, its links to the members, and the port of its client. */
final class ClientHost
{
    final ClientWire wire;
    final SimClock clock;
    String processName = "a simulated process";
    private final SimWorld world;
    private final User user;
    private final SimRandom random;
    private Port port;
    private int addressCount;
    /** A bit for each member that it cannot reach, by its id. */
    private int cutMembers;
    private long cutUntilNs;
    private long distanceNs;

    ClientHost(final SimWorld world, final User user, final SimRandom random)
    {
        this.world = world;
        this.user = user;
        this.random = random;
        wire = new ClientWire(world, user, random);
        // A lease allows for a twentieth between two clocks, and those of the members already differ by more.
        clock = new SimClock(random, 0);
    }

    long nanoTime()
    {
        clock.worldTime(world.timeNs());
        return clock.nanoTime();
    }

    boolean isTraced()
    {
        return world.isTraced();
    }

    void onRead(final int nodeId, final DirectBuffer message)
    {
        if (message.capacity() >= MessageHeaderDecoder.ENCODED_LENGTH &&
            ConnectReplyDecoder.TEMPLATE_ID == new MessageHeaderDecoder().wrap(message, 0).templateId())
        {
            world.users().onConnectReply(nodeId);
        }
    }

    void say(final String text)
    {
        user.say(text);
    }

    /** As {@link ClientPort.Factory}. */
    ClientPort open(final LinkSettings settings, final FragmentReceiver receiver, final ClientPort.Listener listener)
    {
        port = new Port(settings, receiver, listener);
        return port;
    }

    void cut(final int members, final long lengthNs)
    {
        cutMembers = members;
        cutUntilNs = world.timeNs() + lengthNs;
    }

    /** @param nodeId 0 for another cluster, which is always in reach. */
    boolean isCutFrom(final int nodeId)
    {
        return world.timeNs() < cutUntilNs && !world.isHealed() && nodeId > 0 && 0 != (cutMembers >> nodeId & 1);
    }

    /** From now on the members are so far away, one way. Another cluster is always near. */
    void distance(final long newDistanceNs)
    {
        distanceNs = newDistanceNs;
    }

    long distanceNs(final int nodeId)
    {
        return nodeId > 0 ? distanceNs : 0;
    }

    /** The machine gets another address. The connections that the client has opened carry nothing any more. */
    void move()
    {
        if (null != port && null != port.station)
        {
            world.hit(FaultKind.CLIENT_MOVED);
            port.station.isMoved = true;
            port.formerStations.add(port.station);
            port.leave();
            port.listen();
        }
    }

    /** The client's media driver ends. The next one is there when the client has noticed that. */
    void loseDriver()
    {
        if (null != port && null != port.station)
        {
            world.hit(FaultKind.DRIVER_LOST);
            port.station.isMoved = true;
            port.isDriverLost = true;
        }
    }

    /** The process of the client dies. What it has sent may still arrive. */
    void endProcess()
    {
        port.close();
    }

    private final class Port implements ClientPort, Station.Reader
    {
        private final LinkSettings settings;
        private final FragmentReceiver receiver;
        private final Listener listener;
        private final List<Integer> lostImages = new ArrayList<>();
        private final List<Station> formerStations = new ArrayList<>();
        /** Null after the end. */
        private Station station;
        private boolean isDriverLost;

        Port(final LinkSettings settings, final FragmentReceiver receiver, final Listener listener)
        {
            this.settings = settings;
            this.receiver = receiver;
            this.listener = listener;
            listen();
        }

        private void listen()
        {
            final String address = "user" + user.number + "-" + ++addressCount + ":4000";
            station = new Station(SimAddresses.channelOf(address), ClientHost.this, 0, user::wakeAt);
            station.isMoved = isDriverLost;
            world.clientNetwork().listen(station);
        }

        private void leave()
        {
            world.clientNetwork().forget(station);
        }

        @Override
        public Outlet open(final ClientEndpoint member, final int termLength, final boolean isGrowth)
        {
            final Pipe pipe = world.clientNetwork().open(station, member.channel(), member.streamId(), termLength);
            pipe.isGrowth = isGrowth;
            return pipe;
        }

        @Override
        public TermLengths termLengths()
        {
            return world.clientNetwork().terms;
        }

        @Override
        public boolean hasImage(final int image)
        {
            return station.hasImage(image);
        }

        @Override
        public String responseChannel(final ClientEndpoint member)
        {
            return station.channel;
        }

        @Override
        public int responseStreamId(final ClientEndpoint member)
        {
            return 4000;
        }

        @Override
        public long randomId()
        {
            return random.nextLong() >>> 1 | 1;
        }

        @Override
        public long epochNs()
        {
            return world.users().epochNs();
        }

        @Override
        public String processName()
        {
            return processName;
        }

        @Override
        public int poll()
        {
            return station.poll(this, settings.fragmentLimit());
        }

        @Override
        public boolean onFragment(final int image, final Pipe.Fragment fragment)
        {
            if (null != fragment.whole())
            {
                wire.onReceived(fragment.whole());
            }
            return receiver.onFragment(
                image, fragment.flags(), fragment.messageLength(), fragment.bytes(), 0, fragment.bytes().capacity());
        }

        @Override
        public void onImageLost(final int image)
        {
            lostImages.add(image);
        }

        @Override
        public void doWork(final boolean isSilent, final long nowNs)
        {
            if (isSilent && isDriverLost)
            {
                isDriverLost = false;
                listener.onPortLost();
                leave();
                listen();
                listener.onPortRenewed(nowNs);
            }
            while (isSilent && !formerStations.isEmpty())
            {
                world.clientNetwork().end(formerStations.removeFirst());
            }
            while (!lostImages.isEmpty())
            {
                receiver.onImageLost(lostImages.removeFirst());
            }
        }

        @Override
        public void onWork()
        {
        }

        @Override
        public void onHeld(final long ns)
        {
            if (ns > 0)
            {
                user.wakeAt(world.timeNs() + ns);
            }
        }

        @Override
        public void send()
        {
        }

        /** The world stands still meanwhile, so a Close that finds no room is lost. */
        @Override
        public void pause()
        {
        }

        @Override
        public IdleStrategy idleStrategy()
        {
            return settings.idleStrategy();
        }

        @Override
        public void wake()
        {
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
        public void close()
        {
            if (null != station)
            {
                listener.onPortLost();
                world.clientNetwork().end(station);
                station = null;
            }
        }
    }
}
