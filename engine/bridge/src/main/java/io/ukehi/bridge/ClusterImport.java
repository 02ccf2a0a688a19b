package io.ukehi.bridge;

import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.RecordingLog;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.codecs.ClientSessionDecoder;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.codecs.ClusterSessionDecoder;
import io.aeron.cluster.codecs.ConsensusModuleDecoder;
import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.aeron.cluster.codecs.SessionMessageHeaderDecoder;
import io.aeron.cluster.codecs.SnapshotMark;
import io.aeron.cluster.codecs.SnapshotMarkerDecoder;
import io.aeron.cluster.codecs.TimerDecoder;
import io.aeron.cluster.service.ClusterClock;
import io.ukehi.internal.aeron.version.AeronVersions;
import io.ukehi.internal.backup.BackupFile;
import io.ukehi.internal.bridge.ClusterDirectories;
import io.ukehi.internal.os.OutputFile;
import io.ukehi.internal.os.OwnDirectory;
import io.ukehi.internal.replica.FirstSnapshot;
import io.ukehi.internal.snapshot.BackupSource;
import io.ukehi.internal.snapshot.SnapshotHold;
import io.ukehi.internal.storage.FileStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads the newest snapshot of a stopped member of Aeron Cluster, and writes it as a backup of Ukehi for a
 * {@link ServiceBridge}. The backup has the service's state, its pending timers, its messages to itself, and the
 * sessions. The import changes none of the member's files, so the old cluster can start again.
 */
public final class ClusterImport
{
    /**
     * What was imported.
     *
     * @param time           the time of the snapshot.
     * @param logPosition    the position of the snapshot in the log of Aeron Cluster.
     * @param stateLength    the number of bytes that the service has written into the snapshot.
     * @param sessions       the number of sessions.
     * @param timers         the number of pending timers.
     * @param messages       the number of messages that the service has sent to itself and not yet handled.
     * @param discardedBytes the number of bytes in the log after the snapshot; -1 if the end of the log is unknown.
     */
    public record Summary(
        Instant time, long logPosition, long stateLength, int sessions, int timers, int messages, long discardedBytes)
    {
    }

    private final BridgeState state = new BridgeState();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ExpandableArrayBuffer message = new ExpandableArrayBuffer();
    private final Set<Long> closingIds = new HashSet<>();
    private final Recording ofModule;
    private final Recording ofService;
    private final RecordingLog.Entry snapshot;
    private final long discardedBytes;
    private int messageLength;
    /** Whether the recording that is being read has had its end marker. The service's own messages follow it. */
    private boolean isPastMarker;
    private long stateLength;

    private ClusterImport(final Path clusterDirectory, final Path archiveDirectory, final Path scratch)
        throws IOException
    {
        ClusterDirectories.check(clusterDirectory, archiveDirectory);
        // Aeron opens this file for writing.
        Files.write(scratch.resolve(RecordingLog.RECORDING_LOG_FILE_NAME),
            Files.readAllBytes(clusterDirectory.resolve(RecordingLog.RECORDING_LOG_FILE_NAME)));
        try (RecordingLog log = new RecordingLog(scratch.toFile(), false))
        {
            snapshot = log.getLatestSnapshot(ConsensusModule.Configuration.SERVICE_ID);
            final List<RecordingLog.Entry> services = log.entries().stream().filter(entry -> null != snapshot &&
                entry.isValid && RecordingLog.ENTRY_TYPE_SNAPSHOT == entry.type && entry.serviceId >= 0 &&
                entry.logPosition == snapshot.logPosition).toList();
            final long logId = log.findLastTermRecordingId();
            if (services.isEmpty())
            {
                throw noSnapshot(clusterDirectory, logId >= 0 && Recording.find(archiveDirectory, logId).stop() < 0);
            }
            if (services.stream().anyMatch(entry -> entry.serviceId > 0))
            {
                throw new IllegalStateException("the cluster has several services, and a bridge runs one");
            }
            ofModule = Recording.find(archiveDirectory, snapshot.recordingId);
            ofService = Recording.find(archiveDirectory, services.getLast().recordingId);
            final long end = logId < 0 ? snapshot.logPosition : Recording.find(archiveDirectory, logId).stop();
            discardedBytes = end < 0 ? -1 : Math.max(0, end - snapshot.logPosition);
        }
    }

    /** @param isLogOpen whether the archive has not stopped the recording of the log. */
    private static IllegalStateException noSnapshot(final Path clusterDirectory, final boolean isLogOpen)
    {
        return new IllegalStateException(clusterDirectory + " has no snapshot of a service" + (isLogOpen ?
            ", and its member runs or was killed. Stop the running cluster with \"ClusterTool DIRECTORY shutdown\" " +
            "at its leader, which takes a snapshot. To try the import while the cluster runs, use \"ClusterTool " +
            "DIRECTORY snapshot\" instead, and add --discard-log. A killed cluster must be started first" :
            ": start the cluster, and stop it with \"ClusterTool DIRECTORY shutdown\""));
    }

    /**
     * Writes a backup, from which {@code ukehi restore} makes data directories.
     *
     * @param clusterDirectory the member's cluster directory, which has its {@code recording.log}. Use that of the last
     *                         leader.
     * @param archiveDirectory the archive directory of the same member.
     * @param backup           the file to write; replaced if it exists.
     * @param clusterId        the id of the new cluster, as in {@code ukehi.cluster.id}.
     * @param mayDiscardLog    whether to go on if the log continues after the snapshot. The rest of the log is then
     *                         lost.
     * @throws IllegalArgumentException if a directory is not that of a member.
     * @throws IllegalStateException    if there is no usable snapshot, or the log continues after it.
     */
    public static Summary toBackup(
        final Path clusterDirectory,
        final Path archiveDirectory,
        final Path backup,
        final long clusterId,
        final boolean mayDiscardLog) throws IOException
    {
        AeronVersions.checkWithCluster();
        final Path scratch = OutputFile.createScratchFor(backup, "ukehi-import");
        try
        {
            final ClusterImport source = new ClusterImport(clusterDirectory, archiveDirectory, scratch);
            if (0 != source.discardedBytes && !mayDiscardLog)
            {
                throw new IllegalStateException((source.discardedBytes < 0 ? "the member runs, or was killed" :
                    "the log has " + source.discardedBytes + " bytes after the newest snapshot") + ", so messages " +
                    "may be lost. Stop the running cluster with \"ClusterTool DIRECTORY shutdown\", which takes a " +
                    "snapshot. --discard-log imports the snapshot alone: use it for a trial, or if the service has " +
                    "ended its process in onTerminate after that snapshot");
            }
            return source.write(scratch, backup, clusterId);
        }
        finally
        {
            OwnDirectory.delete(scratch);
        }
    }

    private Summary write(final Path scratch, final Path backup, final long clusterId) throws IOException
    {
        state.isImport = true;
        state.position = snapshot.logPosition;
        state.term = snapshot.leadershipTermId;
        read(ofModule, () -> {}, (buffer, offset, length, isEnd) -> {});
        state.timeNs = state.timeUnit.toNanos(snapshot.timestamp);
        // A term of Ukehi is at least 1, and the new cluster's terms follow the old ones.
        final long term = state.term + 1;
        try (FileStorage storage = FileStorage.open(scratch.resolve("snapshot")))
        {
            final FirstSnapshot target = new FirstSnapshot(storage, clusterId, term);
            final ServiceRecords records = new ServiceRecords();
            // The sessions are in the service's recording, before its own messages.
            final Runnable writeState = () -> state.records().forEach(
                record -> target.write(record, 0, record.capacity()));
            read(ofService, writeState, (buffer, offset, length, isEnd) ->
            {
                stateLength += length;
                records.add(buffer, offset, length, isEnd);
                if (records.isFull())
                {
                    records.flush(target);
                }
            });
            records.flush(target);
            final SnapshotHold written = target.finish(state.timeNs, state.digest());
            BackupFile.store(backup, 1, group -> new BackupSource(
                name -> Files.newInputStream(scratch.resolve("snapshot").resolve(name)), written), kept -> {});
        }
        return new Summary(Instant.EPOCH.plusNanos(state.timeNs), state.position, stateLength, state.sessions.size(),
            state.importedTimers.size(), state.ownMessages.count(), discardedBytes);
    }

    /** Reads Aeron's own messages, and passes on the fragments after its end marker. */
    private void read(final Recording recording, final Runnable atMarker, final ServiceRecords.Reader rest)
        throws IOException
    {
        isPastMarker = false;
        recording.read((buffer, offset, length, isEnd) ->
        {
            if (isPastMarker)
            {
                rest.onFragment(buffer, offset, length, isEnd);
                return;
            }
            message.putBytes(messageLength, buffer, offset, length);
            messageLength += length;
            if (isEnd)
            {
                onMessage(recording, new UnsafeBuffer(message, 0, messageLength));
                messageLength = 0;
            }
            if (isPastMarker)
            {
                atMarker.run();
            }
        });
        if (!isPastMarker)
        {
            throw recording.damaged(recording.stop(), "it has no end marker");
        }
    }

    private void onMessage(final Recording recording, final DirectBuffer in)
    {
        if (in.capacity() < MessageHeaderDecoder.ENCODED_LENGTH ||
            MessageHeaderDecoder.SCHEMA_ID != header.wrap(in, 0).schemaId())
        {
            throw recording.damaged(0, "it is no snapshot of Aeron Cluster");
        }
        switch (header.templateId())
        {
            case SnapshotMarkerDecoder.TEMPLATE_ID ->
                onMarker(recording, new SnapshotMarkerDecoder().wrapAndApplyHeader(in, 0, header));
            case ConsensusModuleDecoder.TEMPLATE_ID ->
                state.nextSessionId = new ConsensusModuleDecoder().wrapAndApplyHeader(in, 0, header).nextSessionId();
            case TimerDecoder.TEMPLATE_ID ->
            {
                final TimerDecoder timer = new TimerDecoder().wrapAndApplyHeader(in, 0, header);
                state.importedTimers.put(timer.correlationId(), timer.deadline());
            }
            case SessionMessageHeaderDecoder.TEMPLATE_ID -> state.addOwnMessage(
                in, AeronCluster.SESSION_HEADER_LENGTH, in.capacity() - AeronCluster.SESSION_HEADER_LENGTH);
            case ClusterSessionDecoder.TEMPLATE_ID ->
            {
                final ClusterSessionDecoder session = new ClusterSessionDecoder().wrapAndApplyHeader(in, 0, header);
                if (CloseReason.NULL_VAL != session.closeReason())
                {
                    closingIds.add(session.clusterSessionId());
                }
            }
            case ClientSessionDecoder.TEMPLATE_ID ->
                onSession(new ClientSessionDecoder().wrapAndApplyHeader(in, 0, header));
            default ->
            {
                // Ukehi needs neither the members nor the counters of messages.
            }
        }
    }

    private void onMarker(final Recording recording, final SnapshotMarkerDecoder marker)
    {
        if (marker.logPosition() != snapshot.logPosition)
        {
            throw new IllegalStateException("recording " + recording.id() + " is not the snapshot at position " +
                snapshot.logPosition + ": name the archive of the same member as the cluster directory");
        }
        state.timeUnit = ClusterClock.map(marker.timeUnit());
        state.appVersion = marker.appVersion();
        isPastMarker = SnapshotMark.END == marker.mark();
    }

    private void onSession(final ClientSessionDecoder session)
    {
        final String channel = session.responseChannel();
        final byte[] principal = new byte[GatewayProtocol.checked(session.encodedPrincipalLength())];
        session.getEncodedPrincipal(principal, 0, principal.length);
        state.add(new BridgeSession(null, session.clusterSessionId(), session.responseStreamId(),
            closingIds.contains(session.clusterSessionId()) ? BridgeSession.CLOSING : BridgeSession.ANY_GATEWAY,
            channel, principal));
        state.nextSessionId = Math.max(state.nextSessionId, session.clusterSessionId() + 1);
    }
}
