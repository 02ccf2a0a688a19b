package io.ukehi.internal.cli;

import io.ukehi.internal.aeron.socket.StreamWindow;
import io.ukehi.node.MemberAddress;
import io.ukehi.node.NodeContext;
import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Locale;

/** Measures the round trip to the other members, and checks what rate the limit on socket buffers allows. */
final class Distances
{
    private static final long UNKNOWN = Long.MAX_VALUE;
    private static final int SAMPLES = 3;
    private static final int TIMEOUT_MS = 1000;
    private static final double NS_PER_MS = 1e6;
    private static final String BUFFERS = "socket buffers";
    private static final String REMEDY =
        ": set net.core.rmem_max=" + StreamWindow.MAX_LENGTH +
        " with sysctl and in /etc/sysctl.d, and restart the member";

    private Distances()
    {
    }

    static void check(final NodeContext context, final List<Finding> findings) throws IOException
    {
        long longestNs = 0;
        for (final MemberAddress member : context.memberAddresses())
        {
            if (member.id() != context.memberId())
            {
                final long roundTripNs = measureNs(new InetSocketAddress(member.host(), member.peerPort()));
                findings.add(roundTrip(member.id(), roundTripNs, context.electionTimeoutMinNs()));
                longestNs = UNKNOWN == roundTripNs ? longestNs : Math.max(longestNs, roundTripNs);
            }
        }
        try (DatagramSocket socket = new DatagramSocket(null))
        {
            socket.setReceiveBufferSize(StreamWindow.MAX_LENGTH);
            findings.add(buffers(Math.min(StreamWindow.MAX_LENGTH, socket.getReceiveBufferSize()), longestNs));
        }
    }

    /** A machine refuses a TCP connection to the member's port number after one round trip, with or without a node. */
    private static long measureNs(final InetSocketAddress address)
    {
        long shortestNs = UNKNOWN;
        for (int i = 0; i < SAMPLES; i++)
        {
            final long beganNs = System.nanoTime();
            try (Socket socket = new Socket())
            {
                socket.connect(address, TIMEOUT_MS);
            }
            catch (final IOException ex)
            {
                if (!(ex instanceof ConnectException))
                {
                    break;
                }
            }
            shortestNs = Math.min(shortestNs, System.nanoTime() - beganNs);
        }
        return shortestNs;
    }

    static Finding roundTrip(final int memberId, final long roundTripNs, final long electionTimeoutNs)
    {
        final String what = "round trip to member " + memberId;
        if (UNKNOWN == roundTripNs)
        {
            return Finding.ok(what, "not measured: its machine is off, or a firewall drops TCP to its peer port. " +
                "Members need only UDP there");
        }
        final String detail = String.format(Locale.ROOT, "%.1f ms", roundTripNs / NS_PER_MS);
        return roundTripNs <= 2 * electionTimeoutNs ? Finding.ok(what, detail) : Finding.warning(what, detail +
            ", more than twice " + NodeContext.ELECTION_TIMEOUT_MIN_PROP_NAME + ": raise both election timeouts");
    }

    static Finding buffers(final int length, final long roundTripNs)
    {
        final String detail = "a socket may buffer " + length / 1024 + " KiB";
        final boolean isEnough = length >= StreamWindow.MAX_LENGTH;
        if (roundTripNs < StreamWindow.FAR_NS)
        {
            return isEnough ? Finding.ok(BUFFERS, detail) : Finding.warning(
                BUFFERS, detail + ", too little for the flow-control window of the highest rate" + REMEDY);
        }
        final String rate = detail + String.format(
            Locale.ROOT, ", which allows up to %.1f MB/s from the farthest member", 1e3 * length / roundTripNs);
        return isEnough ? Finding.ok(BUFFERS, rate) : Finding.warning(BUFFERS, rate + REMEDY);
    }
}
