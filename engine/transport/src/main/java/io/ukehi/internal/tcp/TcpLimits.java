package io.ukehi.internal.tcp;

import io.ukehi.internal.os.MachineLimits;

/**
 * The threads, descriptors and connections that a member's TCP ports may use. All limits follow from one figure, which
 * is lower where the machine allows the process few threads or descriptors. The ports then take at most half of the
 * threads and a quarter of the descriptors, unless the figure is already at its least.
 *
 * @param connections how many connections a port keeps that have not yet sent what they want.
 */
public record TcpLimits(int connections)
{
    /** For this process. */
    public static final TcpLimits MACHINE = of(MachineLimits.threads(), MachineLimits.descriptors());

    private static final int MIN_CONNECTIONS = 8;
    private static final int MAX_CONNECTIONS = 128;
    private static final int KEY_PORTS = 2;
    /** A port's socket, two for its selector, and a connection that it has accepted before it closes another. */
    private static final int PORT_DESCRIPTORS = 4;
    /** The port's own, the JDK's dispatcher and its two timers, and the one that ends slow requests. */
    private static final int FIXED_HTTP_THREADS = 5;

    /** For a process with these limits. */
    public static TcpLimits of(final long threads, final long descriptors)
    {
        TcpLimits limits = new TcpLimits(MAX_CONNECTIONS);
        while (limits.connections > MIN_CONNECTIONS &&
            (limits.threads(true, true) > threads / 2 || limits.descriptors(true, true) > descriptors / 4))
        {
            limits = new TcpLimits(limits.connections - 1);
        }
        return limits;
    }

    /** Handshakes of TLS that one port runs at a time. One address gets half of them. */
    public int handshakes()
    {
        return Math.max(4, connections / 4);
    }

    /** HTTP connections that stay open after the first byte of their answer. */
    public int answeredConnections()
    {
        return Math.max(8, connections / 2);
    }

    /** HTTP requests that are answered at a time. */
    public int answers()
    {
        return Math.min(32, connections / 2);
    }

    /** Threads that read and answer HTTP requests, with room for those whose request was just ended. */
    public int httpWorkers()
    {
        return 2 * connections;
    }

    /** Threads that ask other members for the page's overview. */
    public int fetchers()
    {
        return Math.min(8, connections / 4);
    }

    /** Connections of the JDK's HTTP server, with room for those whose end it has not yet noticed. */
    public int httpServerConnections()
    {
        return 2 * connections + answeredConnections();
    }

    /** Greatest number of platform threads that the ports of one member take. */
    public int threads(final boolean isSecured, final boolean isHttpOn)
    {
        return (isSecured ? KEY_PORTS * (1 + handshakes()) : 0) +
            (isHttpOn ? FIXED_HTTP_THREADS + httpWorkers() + fetchers() : 0);
    }

    /** Greatest number of descriptors that the ports of one member take. */
    public int descriptors(final boolean isSecured, final boolean isHttpOn)
    {
        final int ofPort = PORT_DESCRIPTORS + connections;
        // A connection that is passed on has a second socket, to the JDK's server.
        final int passedOn = 2 * (connections + answeredConnections());
        // A request that the server answers may read a file for a backup, or ask another member.
        final int ofServer = PORT_DESCRIPTORS + httpServerConnections() + answers() + fetchers();
        return (isSecured ? KEY_PORTS * (ofPort + handshakes()) : 0) + (isHttpOn ? ofPort + passedOn + ofServer : 0);
    }
}
