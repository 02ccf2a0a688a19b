package io.ukehi.internal.cli.bridge;

import io.aeron.Aeron;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.exceptions.AeronException;
import io.aeron.security.Authenticator;
import io.aeron.security.SessionProxy;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * A client of Aeron Cluster for each recorded session, with its principal. All share one publication to the gateway, so
 * their messages keep the order of the log. A session that has ended early is opened again for its next message.
 */
final class ReplayedSessions
{
    /** Its messages may be as long as a command. */
    private static final String CHANNEL = "aeron:ipc?term-length=8m";
    /** The log says when a session ends, so the clients need no keep-alives. */
    private static final long SESSION_TIMEOUT_NS = TimeUnit.DAYS.toNanos(1);
    private static final int POLL_LIMIT = 100;
    private static final int MAX_SESSIONS = 100_000;
    private static final byte[] NO_BYTES = new byte[0];

    /** How often a session was opened for a message, without the messages before it. */
    int reopenedCount;

    private final Aeron aeron;
    private final Waiter waiter;
    private final Map<Long, byte[]> principals;
    private final Map<Long, AeronCluster> clients = new HashMap<>();
    /** The recorded ids of the sessions that have lasted since their replayed opening. */
    private final Set<Long> whole = new HashSet<>();
    /** Of the one client that is connecting. The gateway's thread reads it. */
    private volatile byte[] principal = NO_BYTES;

    /** @param principals those of the open sessions, by their recorded ids. This object keeps the map up to date. */
    ReplayedSessions(final Aeron aeron, final Waiter waiter, final Map<Long, byte[]> principals)
    {
        this.principals = principals;
        this.aeron = aeron;
        this.waiter = waiter;
    }

    ConsensusModule.Context gatewaySettings()
    {
        return new ConsensusModule.Context().aeron(aeron).ingressChannel(CHANNEL).clusterMembers(null)
            .maxConcurrentSessions(MAX_SESSIONS).sessionTimeoutNs(SESSION_TIMEOUT_NS)
            .authenticatorSupplier(RecordedPrincipal::new);
    }

    void open(final long id, final byte[] recordedPrincipal)
    {
        principals.put(id, recordedPrincipal);
        connect(id);
        whole.add(id);
    }

    /** Whether the service has got all of a session so far. */
    boolean isWhole(final long id)
    {
        return whole.contains(id);
    }

    private AeronCluster reopen(final long id)
    {
        whole.remove(id);
        reopenedCount++;
        return connect(id);
    }

    private AeronCluster connect(final long id)
    {
        CloseHelper.quietClose(clients.remove(id));
        principal = principals.getOrDefault(id, NO_BYTES);
        try (AeronCluster.AsyncConnect connect = AeronCluster.asyncConnect(new AeronCluster.Context().aeron(aeron)
            .ingressChannel(CHANNEL).ingressEndpoints(null).isIngressExclusive(false).egressChannel(CHANNEL)
            .messageTimeoutNs(SESSION_TIMEOUT_NS).newLeaderTimeoutNs(SESSION_TIMEOUT_NS)
            .egressListener((session, time, buffer, offset, length, header) -> {})))
        {
            waiter.await("a session", () -> null != clients.computeIfAbsent(id, ignore -> connect.poll()));
            return clients.get(id);
        }
        catch (final AeronException ex)
        {
            throw waiter.giveUp("the recorded session " + id + " cannot be opened: " + ex.getMessage());
        }
    }

    void send(final long id, final DirectBuffer buffer, final int offset, final int length)
    {
        waiter.await("the gateway to take a message", () ->
        {
            final AeronCluster known = clients.get(id);
            final AeronCluster client = null == known || known.isClosed() ? reopen(id) : known;
            if (length + AeronCluster.SESSION_HEADER_LENGTH > client.ingressPublication().maxMessageLength())
            {
                throw waiter.giveUp("the log has a message of " + length + " bytes, which is longer than the " +
                    "default of ukehi.max.command.length");
            }
            return client.offer(buffer, offset, length) > 0;
        });
    }

    void close(final long id)
    {
        principals.remove(id);
        whole.remove(id);
        CloseHelper.quietClose(clients.remove(id));
    }

    void disconnectAll()
    {
        CloseHelper.quietCloseAll(clients.values());
        clients.clear();
    }

    /** Drops the service's answers. The observers have seen them. */
    void poll()
    {
        for (final AeronCluster client : clients.values())
        {
            int rounds = POLL_LIMIT;
            while (!client.isClosed() && client.pollEgress() > 0 && --rounds > 0)
            {
                Thread.onSpinWait();
            }
        }
    }

    private final class RecordedPrincipal implements Authenticator
    {
        @Override
        public void onConnectRequest(final long sessionId, final byte[] credentials, final long nowMs)
        {
        }

        @Override
        public void onChallengeResponse(final long sessionId, final byte[] credentials, final long nowMs)
        {
        }

        @Override
        public void onConnectedSession(final SessionProxy session, final long nowMs)
        {
            session.authenticate(principal);
        }

        @Override
        public void onChallengedSession(final SessionProxy session, final long nowMs)
        {
        }
    }
}
