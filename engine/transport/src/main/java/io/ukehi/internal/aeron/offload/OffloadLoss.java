package io.ukehi.internal.aeron.offload;

import io.ukehi.internal.os.Platform;

/** Why a media driver sends each datagram with a system call of its own, and not {@link UdpOffload many at once}. */
public enum OffloadLoss
{
    /** The operating system or the JDK cannot do it. */
    SYSTEM,
    /** The driver has its own thread or process, and so runs Aeron's cycle, in which no datagram waits for the next. */
    DRIVER_MODE,
    /** The datagrams are too long for the path to some host. */
    NARROW_PATH,
    /** The user has set a length of datagrams below {@link GatheringSocket#MIN_LENGTH}. */
    SHORT_DATAGRAMS,
    /** The kernel refuses long writes to some host for another reason, mostly because of the network device. */
    DEVICE;

    /** The cause and the remedy of {@link #SYSTEM}; null if this system can do it. */
    public static final String OF_SYSTEM = ofSystem();

    private static String ofSystem()
    {
        if (!Platform.IS_LINUX)
        {
            return "only Linux can send many at once";
        }
        if (!UdpOffload.isAvailable())
        {
            return "this JDK lacks the private methods with which Ukehi sets socket options. Use JDK 25";
        }
        return UdpOffload.isInKernel() ? null : "this kernel refuses the socket options. Use Linux 5.0 or later";
    }
}
