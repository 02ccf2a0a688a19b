package io.ukehi.internal.client.link;

import io.ukehi.internal.connection.FragmentReceiver;
import io.ukehi.internal.connection.Outlet;
import io.ukehi.internal.connection.TermLengths;
import org.agrona.concurrent.IdleStrategy;

/**
 * The network below a client. {@link AeronClientPort} and {@link IpcClientPort} implement it with Aeron, and the
 * simulator without. The thread that uses the client owns it.
 */
public interface ClientPort extends AutoCloseable
{
    /** Opens ports. */
    interface Factory
    {
        /** @throws RuntimeException if there is no media driver. */
        ClientPort open(LinkSettings settings, FragmentReceiver receiver, Listener listener);
    }

    /** Learns when a port fails, and when it works again. */
    interface Listener
    {
        /** The port has failed: close all outlets, and open none until it is renewed. */
        void onPortLost();

        /** The port works again, and members must learn where it listens. */
        void onPortRenewed(long nowNs);

        /**
         * A member with an IPC endpoint can be reached that way, or no longer. Its earlier outlet must be closed. A
         * port with only one media driver never calls this.
         */
        void onIpc(int memberId, boolean isReached, long nowNs);
    }

    /**
     * Starts to open a stream to a member.
     *
     * @param isGrowth whether it replaces a shorter one that works.
     * @throws RuntimeException if that is not possible now.
     */
    Outlet open(ClientEndpoint member, int termLength, boolean isGrowth);

    /** The lengths that streams may have. */
    default TermLengths termLengths()
    {
        return TermLengths.DEFAULT;
    }

    boolean hasImage(int image);

    /** The channel on which a member that was reached can answer now; null while that is unknown. Allocates. */
    String responseChannel(ClientEndpoint member);

    /** The stream on which a member answers. */
    int responseStreamId(ClientEndpoint member);

    /** A random number greater than 0. */
    long randomId();

    /** The time of day in nanoseconds since the epoch. */
    long epochNs();

    /** Tells people which process this is: at most 64 printable ASCII characters. */
    String processName();

    /** Passes fragments to the receiver. Returns work done. */
    int poll();

    /**
     * Reports lost images, renews the port if it has failed, and closes outlets whose local address is gone.
     *
     * @param isSilent whether no member is heard. Only then does the port check itself.
     */
    void doWork(boolean isSilent, long nowNs);

    /** An outlet was opened or given a message. */
    void onWork();

    /**
     * After each poll. If it has held commands, the port's own {@link #idleStrategy()} must return when they are due.
     *
     * @param ns until then; 0 if it has held none.
     */
    void onHeld(long ns);

    /** Sends what the outlets were given, unless another thread does. */
    void send();

    /** Lets the network work for a millisecond, without calling the user's idle strategy. */
    void pause();

    /** How the calls that wait do so. */
    IdleStrategy idleStrategy();

    /** Any thread: ends the sleep of the client's thread in {@link #idleStrategy()}. */
    void wake();

    /** Whether the members take no commands of this client: it has the role read, or there is a {@link #refusal}. */
    boolean isReadOnly();

    /** Why all members refuse this client after they have admitted it, a line each; null if they do not. */
    default String refusal()
    {
        return null;
    }

    /** Why members give no keys or have lowered the role, a line each; may be empty, and is null with security off. */
    String keyProblems();

    /** Why the media driver for the network can open no stream for this client; null if no reason is known. */
    default String driverProblem()
    {
        return null;
    }

    /** Whether the application has closed its Aeron client, which ends this client. */
    boolean isClosed();

    @Override
    void close();
}
