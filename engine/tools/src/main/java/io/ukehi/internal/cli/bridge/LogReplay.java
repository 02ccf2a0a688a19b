package io.ukehi.internal.cli.bridge;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.aeron.cluster.codecs.SessionCloseEventDecoder;
import io.aeron.cluster.codecs.SessionMessageHeaderDecoder;
import io.aeron.cluster.codecs.SessionOpenEventDecoder;
import io.ukehi.bridge.ClusterGateway;
import io.ukehi.client.ClientContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * A recorded log of Aeron Cluster as the workload. Each round sends an equal part of the clients' messages, without
 * pauses. The log's timers and the service's messages to itself are left out, because the service makes them anew.
 */
final class LogReplay extends Workload
{
    /** Messages are dropped if the service closes their session, so a phase cannot wait for each one. */
    private static final Duration QUIET = Duration.ofSeconds(5);

    private final Path clusterDirectory;
    private final Path archiveDirectory;
    private final long limit;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final SessionMessageHeaderDecoder message = new SessionMessageHeaderDecoder();
    private Observations observations;
    private Waiter waiter;
    private RecordedLog.Reader reader;
    private ReplayedSessions sessions;
    private long total;
    private long sentCount;
    private int round;
    /** Whether a message that a restored service handles has come through a session whose opening was replayed. */
    private boolean hasUsedWholeSession;

    LogReplay(final Path clusterDirectory, final Path archiveDirectory, final long limit)
    {
        this.clusterDirectory = clusterDirectory;
        this.archiveDirectory = archiveDirectory;
        this.limit = limit;
    }

    @Override
    String gatewayPlace()
    {
        return CommonContext.IPC_CHANNEL;
    }

    @Override
    ConsensusModule.Context open(final Observations shared, final Waiter waits, final Aeron aeron)
        throws IOException, InterruptedException
    {
        observations = shared;
        waiter = waits;
        final RecordedLog log = new RecordedLog(clusterDirectory, archiveDirectory, shared.directory);
        final long from = 0 == log.start || log.hasSeveralServices ? log.start : findFirstState(log);
        survey(log, from, shared.findings);
        reader = log.read(from);
        sessions = new ReplayedSessions(aeron, waiter, shared.principals);
        waiter.addDuty(sessions::poll);
        return sessions.gatewaySettings();
    }

    /** Returns the position from which to replay a log whose beginning is purged. */
    private long findFirstState(final RecordedLog log) throws IOException, InterruptedException
    {
        final FirstState first = waiter.runUntilStopped(
            () -> FirstState.importOldest(clusterDirectory, archiveDirectory, log, observations.directory));
        observations.firstState = first;
        observations.findings.addWithRemedy(Verdict.NOT_CHECKED, RecordedLog.class,
            "the log is purged before position " + log.start + ", so all members begin with the snapshot at position " +
            first.position() + ". What that snapshot has left out is missing on all of them alike",
            "To begin with an empty service, name a log that is not purged, or run your client with --ingress");
        return first.position();
    }

    /** Counts the messages, and reports what cannot be replayed. */
    private void survey(final RecordedLog log, final long from, final Findings findings) throws IOException
    {
        if (log.hasSeveralServices)
        {
            findings.add(Verdict.UNSUPPORTED, "the recorded cluster has several services, and a bridge runs one", null);
        }
        try (RecordedLog.Reader all = log.read(from))
        {
            for (DirectBuffer entry = all.next(); null != entry; entry = all.next())
            {
                waiter.checkStop();
                if (entry.capacity() < MessageHeaderDecoder.ENCODED_LENGTH)
                {
                    throw all.damaged("a message has no header");
                }
                if (MessageHeaderDecoder.SCHEMA_ID != header.wrap(entry, 0).schemaId())
                {
                    findings.add(Verdict.UNSUPPORTED, header, "the log has messages of a ConsensusModuleExtension",
                        null);
                }
                else if (isOfClient(entry) && ++total > limit)
                {
                    total = limit;
                    findings.addWithRemedy(Verdict.NOT_CHECKED, LogReplay.class,
                        "the log goes on after the first " + limit + " messages, which is --limit",
                        "Raise --limit if the later messages reach other code of the service");
                    return;
                }
            }
        }
    }

    /** The service's messages to itself have negative session ids. */
    private boolean isOfClient(final DirectBuffer entry)
    {
        return SessionMessageHeaderDecoder.TEMPLATE_ID == header.templateId() &&
            message.wrapAndApplyHeader(entry, 0, header).clusterSessionId() >= 0;
    }

    /** A gateway that tells of a new leader drops what was sent before that news, and nobody would send it again. */
    @Override
    ClusterGateway launchGateway(final ConsensusModule.Context settings, final ClientContext cluster)
    {
        return ClusterGateway.launch(settings, cluster, ClusterGateway.LeaderChanges.HIDDEN);
    }

    @Override
    void work() throws IOException
    {
        final long target = Math.ceilDiv(total * ++round, Phases.WORKING_COUNT);
        final long expected = observations.messageCount() + target - sentCount;
        while (sentCount < target)
        {
            final DirectBuffer entry = reader.next();
            if (null == entry)
            {
                throw reader.damaged("it has become shorter");
            }
            if (MessageHeaderDecoder.SCHEMA_ID == header.wrap(entry, 0).schemaId())
            {
                replay(entry);
            }
            waiter.serve();
        }
        waiter.isMet(QUIET, () -> observations.messageCount() >= expected, observations::messageCount);
    }

    private void replay(final DirectBuffer entry)
    {
        if (isOfClient(entry))
        {
            sessions.send(message.clusterSessionId(), entry, AeronCluster.SESSION_HEADER_LENGTH,
                entry.capacity() - AeronCluster.SESSION_HEADER_LENGTH);
            sentCount++;
            hasUsedWholeSession |=
                round > Phases.WORKING_UNTIL_SNAPSHOT && sessions.isWhole(message.clusterSessionId());
        }
        else if (SessionOpenEventDecoder.TEMPLATE_ID == header.templateId())
        {
            final SessionOpenEventDecoder open = new SessionOpenEventDecoder().wrapAndApplyHeader(entry, 0, header);
            open.skipResponseChannel();
            final byte[] principal = new byte[Math.clamp(open.encodedPrincipalLength(), 0, entry.capacity())];
            open.getEncodedPrincipal(principal, 0, principal.length);
            sessions.open(open.clusterSessionId(), principal);
        }
        else if (SessionCloseEventDecoder.TEMPLATE_ID == header.templateId())
        {
            sessions.close(new SessionCloseEventDecoder().wrapAndApplyHeader(entry, 0, header).clusterSessionId());
        }
    }

    @Override
    void onSessionsEnded()
    {
        sessions.disconnectAll();
    }

    @Override
    void reportNoMessages()
    {
        observations.findings.add(Verdict.NO_MESSAGES, "no message of a client has reached the service", null);
    }

    @Override
    void noteGaps()
    {
        final long lostCount = sentCount - observations.messageCount();
        if (lostCount > 0)
        {
            observations.findings.add(Verdict.NOT_CHECKED, Workload.class, lostCount + " of the " + sentCount +
                " replayed messages have not reached the service, as happens when it closes their session", null);
        }
        if (sessions.reopenedCount > 0)
        {
            observations.findings.addWithRemedy(Verdict.NOT_CHECKED, ReplayedSessions.class,
                "the check has opened sessions anew without their earlier messages, such as a logon, so the service " +
                "may have refused their later ones. Such sessions: " + sessions.reopenedCount,
                "That is expected, because the restart in phase 6 ends all sessions. If the service needs no first " +
                "message in a session, nothing is missing. Otherwise run the check with your client too, with " +
                "--ingress, so that the client logs on again");
            if (!hasUsedWholeSession)
            {
                observations.findings.add(Verdict.RESTORE_NOT_SHOWN, ReplayedSessions.class, "all messages after the " +
                    "snapshot came through sessions that were opened anew, so equal answers may be equal refusals. " +
                    "Use a log that has the beginning of its sessions, or --ingress", null);
            }
        }
    }

    @Override
    void close()
    {
        CloseHelper.quietClose(reader);
        if (null != sessions)
        {
            sessions.disconnectAll();
        }
    }
}
