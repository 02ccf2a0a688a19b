package io.ukehi.internal.aeron.offload;

import io.aeron.driver.Configuration;
import io.ukehi.internal.os.JdkInternals;
import io.ukehi.internal.os.Platform;
import java.io.FileDescriptor;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.channels.DatagramChannel;

/**
 * Lets Linux send or receive many datagrams with one system call. Each call takes some microseconds, most of them in
 * the kernel's network stack, which all these datagrams then pass together.
 * <p>
 * The JDK cannot set the two socket options for this. So this class calls the private method with which it sets others.
 * On other systems, and with a JDK that lacks this method, each datagram takes a call of its own.
 * <p>
 * One call takes up to 64 KiB. So datagrams of 8,960 bytes between the members save only about 5 % of the CPU time at
 * the highest rate, and Ukehi does not probe for them.
 */
public final class UdpOffload
{
    /** What the kernel sends at once. */
    public static final int MAX_DATAGRAMS = 64;

    /** What a receiving driver reads at once, in bytes. */
    public static final int MAX_LENGTH = Configuration.MAX_UDP_PAYLOAD_LENGTH;

    public static final int UNKNOWN_MTU = -1;

    private static final int LEVEL_IP = 0;
    private static final int IP_MTU = 14;
    private static final int LEVEL_IPV6 = 41;
    private static final int IPV6_MTU = 24;
    private static final int LEVEL_UDP = 17;
    private static final int UDP_SEGMENT = 103;
    private static final int UDP_GRO = 104;

    private static final MethodHandle SET_OPTION = JdkInternals.method("sun.nio.ch.Net", "setIntOption0",
        FileDescriptor.class, boolean.class, int.class, int.class, int.class, boolean.class);
    private static final MethodHandle GET_OPTION = JdkInternals.method("sun.nio.ch.Net", "getIntOption0",
        FileDescriptor.class, boolean.class, int.class, int.class);
    private static final MethodHandle DESCRIPTOR = JdkInternals.method("sun.nio.ch.SelChImpl", "getFD");

    private UdpOffload()
    {
    }

    public static boolean isAvailable()
    {
        return Platform.IS_LINUX && null != SET_OPTION && null != DESCRIPTOR;
    }

    /** Tries both options on a socket that sends nothing. */
    static boolean isInKernel()
    {
        try (DatagramChannel channel = DatagramChannel.open())
        {
            return split(channel, DatagramLength.DEFAULT) && join(channel);
        }
        catch (final IOException ignore)
        {
            // A process without a free descriptor learns nothing against the kernel.
            return true;
        }
    }

    /** What the kernel knows of the MTU of the path from a connected socket to its host, or {@link #UNKNOWN_MTU}. */
    public static int pathMtu(final DatagramChannel channel, final InetAddress host)
    {
        if (!isAvailable() || null == GET_OPTION)
        {
            return UNKNOWN_MTU;
        }
        try
        {
            final boolean isV4 = host instanceof Inet4Address;
            final FileDescriptor descriptor = (FileDescriptor)DESCRIPTOR.invoke(channel);
            return (int)GET_OPTION.invokeExact(
                descriptor, false, isV4 ? LEVEL_IP : LEVEL_IPV6, isV4 ? IP_MTU : IPV6_MTU);
        }
        catch (final Throwable ignore)
        {
            // The socket has no route.
            return UNKNOWN_MTU;
        }
    }

    /**
     * From now on longer writes to a socket become datagrams of this length. The last one may be shorter.
     *
     * @param length 0 for one datagram for each write again.
     * @return whether the kernel does so.
     */
    public static boolean split(final DatagramChannel channel, final int length)
    {
        return set(channel, UDP_SEGMENT, length);
    }

    /**
     * From now on one read of a socket may return several datagrams, one after the other. All but the last have the
     * same length.
     */
    public static boolean join(final DatagramChannel channel)
    {
        return set(channel, UDP_GRO, 1);
    }

    private static boolean set(final DatagramChannel channel, final int option, final int value)
    {
        if (!isAvailable())
        {
            return false;
        }
        try
        {
            final FileDescriptor descriptor = (FileDescriptor)DESCRIPTOR.invoke(channel);
            SET_OPTION.invokeExact(descriptor, false, LEVEL_UDP, option, value, false);
            return true;
        }
        catch (final Throwable ignore)
        {
            // An older kernel.
            return false;
        }
    }
}
