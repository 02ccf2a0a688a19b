package io.ukehi.internal.aeron.encryption;

import io.aeron.CommonContext;
import io.aeron.driver.Configuration;
import io.aeron.driver.FlowControl;
import io.aeron.driver.FlowControlSupplier;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.UdpChannel;
import io.ukehi.internal.aeron.NetworkException;
import io.ukehi.internal.aeron.stream.DropReason;
import io.ukehi.internal.aeron.version.AeronPart;
import io.ukehi.internal.security.Credentials;
import io.ukehi.internal.security.DatagramKey;
import io.ukehi.internal.security.KeyLink;
import io.ukehi.internal.security.KeyPort;
import io.ukehi.internal.security.Keyring;
import io.ukehi.internal.security.Partner;
import io.ukehi.internal.security.Rights;
import io.ukehi.statemachine.ClientIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.collections.Long2LongHashMap;

/**
 * The security of a member or a client: its keys, a member's TCP ports, and what the endpoints of its media driver
 * share. A member's outlives a driver that is launched again. With security off there is none.
 * <p>
 * Security changes only these things in a driver. {@code NetworkPathTest} and {@code WaitingNodeTest} check that loss,
 * sleeping and batching stay as they are.
 * <pre>
 *   the MTU                    is shorter by what sealing adds, so that no datagram gets longer
 *   flow control               is wrapped for answers to clients ({@link AnswerStream}), and never replaced
 *   sockets for sending        seal each datagram, and open status messages and NAKs ({@link SealedSends})
 *   batches of datagrams       share one seal on a path without loss, and are lost together ({@link PartJoiner})
 *   sockets for receiving      open each datagram, and check who owns its stream ({@link SealedReceives})
 *   channels                   have one endpoint and no control address
 *   the driver's directory     is closed to other users
 * </pre>
 */
public final class DriverSecurity implements AutoCloseable
{
    /** A member takes the streams of so many clients from one media driver. */
    public static final int MAX_CLIENTS = 32;
    /** A closed client counts for so long, because the member remembers its streams. */
    public static final long CLOSED_CLIENT_NS = 2 * StreamOwners.SILENCE_NS;

    static final long TO_MEMBER = Long.MIN_VALUE;

    private static final long PLAIN_REPORT_S = 10;
    private static final int PLAIN_REMINDER_REPORTS = 360;
    private static final List<String> BYPASSES = List.of(
        Configuration.SEND_CHANNEL_ENDPOINT_SUPPLIER_PROP_NAME,
        Configuration.RECEIVE_CHANNEL_ENDPOINT_SUPPLIER_PROP_NAME,
        Configuration.RESOLVER_INTERFACE_PROP_NAME);

    final Keyring keyring;
    final Sealer sealer;
    /** {@link Caller#process()} of the streams that answer clients, and else {@link #TO_MEMBER}. Driver's thread. */
    final Long2LongHashMap answers = new Long2LongHashMap(TO_MEMBER);
    /** Of the member's client port; null until that is open. */
    volatile StreamOwners clientStreams;
    private final Map<InetSocketAddress, String> problems = new ConcurrentHashMap<>();
    private KeyPort peerPort;
    private KeyPort clientPort;
    private int quietReports;

    /**
     * @param partnerLimit   greatest number of processes whose keys a member keeps; 0 for a client.
     * @param isPlainAllowed whether a member also talks to processes without security.
     * @throws IllegalArgumentException that says what is wrong with the files.
     */
    public DriverSecurity(
        final String directory, final int partnerLimit, final boolean isPlainAllowed, final ErrorHandler errors)
    {
        this(new Keyring(Path.of(directory), partnerLimit,
            TimeUnit.MILLISECONDS.toNanos(Long.getLong(Keyring.RENEWAL_PROP_NAME, TimeUnit.HOURS.toMillis(1))),
            errors), isPlainAllowed);
    }

    DriverSecurity(final Keyring keyring, final boolean isPlainAllowed)
    {
        this.keyring = keyring;
        sealer = new Sealer(keyring, isPlainAllowed);
        if (isPlainAllowed)
        {
            keyring.every(PLAIN_REPORT_S, this::reportPlain);
        }
    }

    /** For the next driver of a client. The files may be unusable just now. */
    public DriverSecurity successor()
    {
        return new DriverSecurity(keyring.successor(), sealer.isPlainAllowed);
    }

    /** Adds what is wrong with the directory in a setting. */
    public static void check(
        final String property, final String directory, final boolean isMember, final List<String> problems)
    {
        try
        {
            Credentials.load(Path.of(directory), isMember);
        }
        catch (final IllegalArgumentException ex)
        {
            problems.add(property + ": " + ex.getMessage());
        }
    }

    /**
     * Opens a member's TCP ports, which have the numbers of its UDP ports. Before the driver is launched.
     *
     * @throws NetworkException if one cannot be used.
     */
    public void listen(final InetSocketAddress forPeers, final InetSocketAddress forClients)
    {
        peerPort = listen(forPeers);
        clientPort = listen(forClients);
    }

    private KeyPort listen(final InetSocketAddress address)
    {
        try
        {
            return new KeyPort(keyring, address);
        }
        catch (final IOException ex)
        {
            throw new NetworkException("cannot listen for key exchanges at " + address.getHostString() + ":" +
                address.getPort() + " (TCP): " + ex.getMessage() + NetworkException.LISTEN_REMEDY, ex);
        }
    }

    /** The TCP port with the number of the member's client port. */
    public KeyPort clientPort()
    {
        return clientPort;
    }

    /** The files that are in force. Any thread. */
    public Credentials credentials()
    {
        return keyring.credentials();
    }

    /** Whether it belongs to a {@link Wiretap}. */
    public boolean isOfSelfTest()
    {
        return null == keyring.credentials();
    }

    boolean isClientPort(final InetSocketAddress address)
    {
        return null != clientPort && clientPort.address().getPort() == address.getPort();
    }

    /** Where a member gets keys for datagrams to its own driver. */
    InetSocketAddress ownAddress()
    {
        final InetSocketAddress own = peerPort.address();
        return own.getAddress().isAnyLocalAddress() ?
            new InetSocketAddress(InetAddress.getLoopbackAddress(), own.getPort()) : own;
    }

    /** Before a driver is launched, and after its context has got its flow control. */
    public void applyTo(final MediaDriver.Context context)
    {
        for (final String property : BYPASSES)
        {
            if (null != System.getProperty(property))
            {
                throw new IllegalArgumentException(property + " would bypass security: remove it");
            }
        }
        if (keyring.isMember() && !DirectBuffer.SHOULD_BOUNDS_CHECK)
        {
            throw new IllegalArgumentException(
                DirectBuffer.DISABLE_BOUNDS_CHECKS_PROP_NAME + " would let a client crash a member: remove it");
        }
        if (keyring.isMember())
        {
            // Otherwise a client of any role could stop the member with invalid frames.
            AeronPart.Use.END_STREAM.require();
        }
        // No datagram gets longer than without security.
        context.mtuLength(context.mtuLength() - DatagramKey.OVERHEAD);
        answers.clear();
        final FlowControlSupplier plain = Objects.requireNonNullElseGet(
            context.unicastFlowControlSupplier(), Configuration::unicastFlowControlSupplier);
        context.unicastFlowControlSupplier((channel, streamId, registrationId) ->
        {
            final FlowControl control = plain.newInstance(channel, streamId, registrationId);
            final Long process = Caller.processOf(channel.channelUri().get(CommonContext.ALIAS_PARAM_NAME));
            return null == process ? control : new AnswerStream(control, answers, process);
        });
    }

    /** Refuses the channels whose datagrams would not pass the endpoints, or go to several processes. */
    static void check(final UdpChannel channel)
    {
        if (channel.isMulticast() || channel.isMultiDestination() || channel.isResponseControlMode() ||
            channel.hasExplicitControl() || !channel.hasExplicitEndpoint())
        {
            throw new IllegalArgumentException(
                "with security a channel has one endpoint and no control address: " + channel.originalUriString());
        }
    }

    KeyLink newLink()
    {
        return new KeyLink(keyring, sealer.isPlainAllowed, problems);
    }

    /** Why members give no keys, or no longer let this client write, a line each; empty if all is well. Any thread. */
    public String problems()
    {
        return String.join("", problems.values().stream().sorted().map(problem -> "\n" + problem).toList()) +
            keyring.rights.lowerings();
    }

    /** Whether a new client would have the same certificate and rights here as with keys of its own. Any thread. */
    public boolean isAsNew()
    {
        return keyring.hasPresentFiles() && null == refusal() && keyring.rights.lowerings().isEmpty();
    }

    /** See {@link Rights#isReadOnly}. */
    public boolean isReadOnly()
    {
        return keyring.rights.isReadOnly();
    }

    /** See {@link Rights#refusal}. */
    public String refusal()
    {
        return keyring.rights.refusal();
    }

    /** Tells a member's log that a client lacks a role. A text is reported at most once a minute. */
    public void onForbidden(final ClientIdentity client, final ClientIdentity.Role needed)
    {
        keyring.warn("'" + client.name() + "' has the role " + client.role() +
            ", so this member refuses its requests that need the role " + needed);
    }

    public boolean isPlainAllowed()
    {
        return sealer.isPlainAllowed;
    }

    /** Who owns a stream at the member's client port now; null if nobody who is admitted. Any thread. */
    public Caller callerOf(final int sessionId, final int streamId)
    {
        final StreamOwners.Owner owner = null == clientStreams ? null : clientStreams.get(sessionId, streamId);
        if (null == owner)
        {
            return null;
        }
        final Partner partner = owner.partner;
        if (null == partner)
        {
            return Caller.PLAIN;
        }
        final ClientIdentity identity = partner.identity();
        if (null == identity)
        {
            return null;
        }
        // A local client reaches the other members through its member's driver, and keeps its session there.
        return new Caller(
            ClientIdentity.Role.MEMBER == identity.role() ? Caller.LOCAL.identity() : identity, partner.number);
    }

    /** Datagrams that were dropped for a reason. Any thread. */
    public long dropCount(final DropReason reason)
    {
        return sealer.dropCounts.get(reason.ordinal());
    }

    /** All datagrams that were dropped. Any thread. */
    public long dropCount()
    {
        return sealer.dropCount.get();
    }

    /** The host from which the last plain datagram came; empty if none has. Any thread. */
    public String plainSender()
    {
        final InetSocketAddress from = sealer.plainSender.get();
        return null == from ? "" : from.getAddress().getHostAddress();
    }

    /** Time since the last plain datagram, or else since the start. Any thread. */
    public long plainSilenceSeconds()
    {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - sealer.plainNs.get());
    }

    /** Tells the operator who still sends unencrypted datagrams, or that security can now be enforced. */
    private void reportPlain()
    {
        final boolean isQuiet = plainSender().isEmpty() || plainSilenceSeconds() >= PLAIN_REPORT_S;
        quietReports = isQuiet ? quietReports + 1 : 0;
        if (!isQuiet)
        {
            keyring.warn("security is not enforced while ukehi.security.plain is set, and unencrypted datagrams " +
                "still arrive from " + plainSender());
        }
        else if (2 == quietReports % PLAIN_REMINDER_REPORTS)
        {
            keyring.warn("no unencrypted datagrams arrive any more: remove ukehi.security.plain to enforce security");
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(peerPort, clientPort, keyring);
    }
}
