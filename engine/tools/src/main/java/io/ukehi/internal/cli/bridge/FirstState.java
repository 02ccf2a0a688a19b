package io.ukehi.internal.cli.bridge;

import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.RecordingLog;
import io.ukehi.bridge.ClusterImport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * A snapshot of Aeron Cluster with which all members begin, because the log before it is purged.
 *
 * @param backup   the imported snapshot.
 * @param position where it stands in the recorded log.
 */
record FirstState(Path backup, long position)
{
    /** Takes the oldest snapshot that the archive still has, because that leaves the most messages to replay. */
    static FirstState importOldest(
        final Path clusterDirectory, final Path archiveDirectory, final RecordedLog log, final Path scratch)
        throws IOException
    {
        final Path copy = Files.createDirectory(scratch.resolve("recorded"));
        final Path backup = scratch.resolve("first.backup");
        String problem = "";
        for (final long position : log.snapshotPositions)
        {
            copyUpTo(position, clusterDirectory, copy);
            try
            {
                return new FirstState(
                    backup, ClusterImport.toBackup(copy, archiveDirectory, backup, 1, true).logPosition());
            }
            catch (final IllegalStateException | NoSuchFileException ex)
            {
                problem = " (" + ex.getMessage() + ")";
            }
        }
        throw new IllegalArgumentException("the log in " + archiveDirectory + " is purged before position " +
            log.start + ", and no later snapshot can be read" + problem + ": name the directories of another member");
    }

    /** The import takes the newest snapshot, so it gets a copy of the recording log without the later ones. */
    private static void copyUpTo(final long position, final Path clusterDirectory, final Path copy) throws IOException
    {
        Files.write(copy.resolve(RecordingLog.RECORDING_LOG_FILE_NAME),
            Files.readAllBytes(clusterDirectory.resolve(RecordingLog.RECORDING_LOG_FILE_NAME)));
        try (RecordingLog recordings = new RecordingLog(copy.toFile(), false))
        {
            RecordingLog.Entry newest = recordings.getLatestSnapshot(ConsensusModule.Configuration.SERVICE_ID);
            while (null != newest && newest.logPosition > position && recordings.invalidateLatestSnapshot())
            {
                newest = recordings.getLatestSnapshot(ConsensusModule.Configuration.SERVICE_ID);
            }
        }
    }
}
