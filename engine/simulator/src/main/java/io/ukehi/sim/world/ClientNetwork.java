package io.ukehi.sim.world;

import io.ukehi.internal.connection.TermLengths;
import io.ukehi.sim.FaultKind;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.SimClock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The network between clients and members: who listens where, and how the {@link Pipe}s between them behave.
 * <p>
 * A connection keeps messages in order, can fill up or break, and leads to whichever process currently has the
 * destination address.
 */
final class ClientNetwork
{
    /** A sender believes for so long that a receiver is there which it no longer hears. */
    final long staleNs;
    final int datagramLength;
    /** As much shorter than the real ones as messages are here. */
    final TermLengths terms;
    private final int bufferLength;
    private final SimWorld world;
    private final SimSettings settings;
    private final SimRandom random;
    private final Map<String, Station> stations = new HashMap<>();
    /** Processes of another cluster, which hide the members whose addresses they have. */
    private final Map<String, Station> strangers = new HashMap<>();
    private int lastImage;

    ClientNetwork(final SimWorld world, final SimRandom random)
    {
        this.world = world;
        this.settings = world.settings();
        this.random = random;
        staleNs = random.between(10 * SimClock.MS, 3_000 * SimClock.MS);
        datagramLength = settings.bursts.widen(random.between(128, 1376), 32);
        bufferLength = settings.bursts.widen(
            random.between(256, 256 + random.nextInt(random.nextBoolean() ? 2_000 : 64_000)), 100);
        final int least = 256 << random.nextInt(4);
        terms = new TermLengths(
            least, least * (TermLengths.LONG / TermLengths.SHORT),
            random.between(SimClock.MS, 30 * SimClock.MS));
    }

    void listen(final Station station)
    {
        (null == station.host && 0 == station.nodeId ? strangers : stations).put(station.channel, station);
    }

    /** Nobody listens at the address of a station any more. */
    void forget(final Station station)
    {
        stations.remove(station.channel, station);
        strangers.remove(station.channel, station);
    }

    /** A process ends. What it has sent still arrives. */
    void end(final Station station)
    {
        forget(station);
        List.copyOf(station.outgoing).forEach(Pipe::close);
    }

    /** Who listens on a channel; null if nobody does. */
    Station at(final String channel)
    {
        final Station stranger = strangers.isEmpty() ? null : strangers.get(channel);
        return null == stranger ? stations.get(channel) : stranger;
    }

    /** @param channel may have parameters after its endpoint. */
    Pipe open(final Station from, final String channel, final int streamId, final int termLength)
    {
        final int end = channel.indexOf('|');
        return new Pipe(
            this, from, channel, end < 0 ? channel : channel.substring(0, end), streamId, termLength, ++lastImage);
    }

    void onSentInParts()
    {
        world.hit(FaultKind.MESSAGE_IN_PARTS);
    }

    long timeNs()
    {
        return world.timeNs();
    }

    boolean isCut(final Station from, final Station to)
    {
        return from.isMoved || to.isMoved ||
            (null == from.host ? to.host.isCutFrom(from.nodeId) : from.host.isCutFrom(to.nodeId));
    }

    long delayNs(final Station from, final Station to)
    {
        final long distanceNs = null == from.host ? to.host.distanceNs(from.nodeId) : from.host.distanceNs(to.nodeId);
        return distanceNs +
            (world.isHealed() ? settings.minDelayNs : random.between(settings.minDelayNs, settings.maxDelayNs));
    }

    /** Whether a pipe that holds so many bytes refuses a message. */
    boolean pushesBack(final int length)
    {
        final boolean isFull = length >= bufferLength || !world.isHealed() && random.chance(settings.backPressureRate);
        if (isFull)
        {
            world.hit(FaultKind.CONNECTION_FULL);
        }
        return isFull;
    }

    /** Whether a connection breaks with this message. */
    boolean breaks()
    {
        final boolean breaks = !world.isHealed() && random.chance(settings.clientLossRate / 4);
        if (breaks)
        {
            world.hit(FaultKind.CONNECTION_BROKEN);
        }
        return breaks;
    }
}
