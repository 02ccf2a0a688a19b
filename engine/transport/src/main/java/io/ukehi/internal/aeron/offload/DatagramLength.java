package io.ukehi.internal.aeron.offload;

import io.aeron.driver.Configuration;
import io.aeron.logbuffer.FrameDescriptor;
import io.ukehi.internal.security.DatagramKey;
import java.net.Inet4Address;
import java.net.InetAddress;

/**
 * The length of the longest datagram of Ukehi's media drivers, with its seal.
 * <p>
 * Linux {@link UdpOffload splits a long write} only into datagrams that fit the path. Aeron fixes their length when a
 * stream opens. The kernel does not know of a narrow hop at that time, and a path may narrow later. So the default fits
 * every path that may carry IPv6, and Ukehi probes for nothing.
 */
public final class DatagramLength
{
    /** The most that fits IPv6's least MTU of 1,280 bytes. */
    public static final int DEFAULT = 1216;

    private static final int UDP_HEADER_LENGTH = 8;
    private static final int V4_HEADER_LENGTH = 20;
    private static final int V6_HEADER_LENGTH = 40;

    private DatagramLength()
    {
    }

    /** The default, unless the user has set Aeron's property. */
    public static int chosen()
    {
        return null == System.getProperty(Configuration.MTU_LENGTH_PROP_NAME) ? DEFAULT : Configuration.mtuLength();
    }

    /** Why datagrams of the {@link #chosen()} length are not gathered on any path; null if they are. */
    public static String shortage(final boolean isSecured)
    {
        final int least = GatheringSocket.MIN_LENGTH + (isSecured ? DatagramKey.OVERHEAD : 0);
        return chosen() >= least ? null : setting() + ", but a datagram below " + least + " bytes takes a system " +
            "call of its own. Raise it if the path allows";
    }

    /** Why Aeron starts no media driver with the {@link #chosen()} length; null if it does. */
    public static String refusal()
    {
        final int valid = Math.clamp(chosen() & -FrameDescriptor.FRAME_ALIGNMENT, 2 * FrameDescriptor.FRAME_ALIGNMENT,
            Configuration.MAX_UDP_PAYLOAD_LENGTH);
        return valid == chosen() ? null : setting() + ", but Aeron takes only a multiple of " +
            FrameDescriptor.FRAME_ALIGNMENT + " that fits a datagram, such as " + valid;
    }

    private static String setting()
    {
        return "-D" + Configuration.MTU_LENGTH_PROP_NAME + " is " + chosen();
    }

    /** Returns the cause and the remedy if such datagrams do not fit the path to a host, and otherwise null. */
    public static String misfit(final int length, final InetAddress host, final int pathMtu)
    {
        final int room =
            pathMtu - UDP_HEADER_LENGTH - (host instanceof Inet4Address ? V4_HEADER_LENGTH : V6_HEADER_LENGTH);
        if (UdpOffload.UNKNOWN_MTU == pathMtu || length <= room)
        {
            return null;
        }
        return "the path to " + host.getHostAddress() + " has an MTU of " + pathMtu + ", so each datagram of " +
            length + " bytes takes a system call of its own, and travels in IP fragments. Raise that MTU, or set -D" +
            Configuration.MTU_LENGTH_PROP_NAME + "=" + (room & -FrameDescriptor.FRAME_ALIGNMENT) +
            " for members and clients" + (room < GatheringSocket.MIN_LENGTH ? ", which only ends the fragments" : "");
    }
}
