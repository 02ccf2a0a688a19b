package io.ukehi.internal.backup;

import io.ukehi.internal.os.OutputFile;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.Terms;
import io.ukehi.internal.snapshot.BackupReader;
import io.ukehi.internal.snapshot.BackupSource;
import io.ukehi.internal.snapshot.SnapshotException;
import io.ukehi.internal.snapshot.SnapshotManifest;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The file of a backup. For one group, the file holds exactly what its member sends ({@link BackupSource}). For several
 * groups, it has a header, so that a missing group is noticed, and then the groups' backups in the order of their ids:
 * <pre>
 *   0          4             8           12
 *  +----------+-------------+-----------+---------+---------+-----
 *  |  "UKBG"  | version i32 | count i32 | group 0 | group 1 | ...       little-endian; the version is 1
 *  +----------+-------------+-----------+---------+---------+-----
 * </pre>
 * A file gets its name when it is complete, verified and durable.
 */
public final class BackupFile
{
    private static final int MAGIC = 0x47424B55;
    private static final int VERSION = 1;
    private static final int HEAD_LENGTH = 3 * Integer.BYTES;

    private BackupFile()
    {
    }

    /** Opens the backup of a group; the groups are counted from 0. */
    @FunctionalInterface
    public interface Source
    {
        InputStream open(int index) throws IOException;
    }

    /** The backup of one group within a file. */
    public record Part(Path file, long offset, long length, SnapshotManifest manifest)
    {
        /** Of the file, for a person. */
        public String name()
        {
            return file.toString();
        }

        /** Opens the file at this backup. The stream ends with it. */
        public InputStream open() throws IOException
        {
            return new Limited(Channels.newInputStream(FileChannel.open(file).position(offset)), length);
        }
    }

    /**
     * Stores the backups of groups, and returns their manifests. {@link OutputFile} has the rules for the name.
     *
     * @param onKept gets the new name of an earlier backup that stays, because it has data that the new one lacks.
     */
    public static List<SnapshotManifest> store(
        final Path file, final int count, final Source source, final Consumer<Path> onKept) throws IOException
    {
        final List<SnapshotManifest> manifests = new ArrayList<>();
        OutputFile.write(file, OutputFile.Access.PRIVATE, out ->
        {
            out.write(count > 1 ? head(count) : new byte[0]);
            for (int i = 0; i < count; i++)
            {
                try (InputStream in = source.open(i))
                {
                    final BackupReader backup = new BackupReader(in);
                    backup.copyTo(out);
                    manifests.add(backup.manifest());
                }
            }
            keepOtherHistory(file, manifests.getFirst(), onKept);
        });
        return manifests;
    }

    /** A daily job must not replace the last backup of a lost cluster by that of an empty new one. */
    private static void keepOtherHistory(final Path file, final SnapshotManifest next, final Consumer<Path> onKept)
        throws IOException
    {
        final SnapshotManifest old = firstManifestOf(file);
        final long identity = null == old ? 0 : Configuration.decode(old.members()).identity();
        if (null != old && (identity != Configuration.decode(next.members()).identity() ||
            Terms.isSkip(old.term(), next.term())))
        {
            final Path earlier = file.toRealPath();
            final Path kept =
                earlier.resolveSibling("%s.%016x-%d".formatted(earlier.getFileName(), identity, old.index()));
            Files.move(earlier, kept, StandardCopyOption.ATOMIC_MOVE);
            onKept.accept(kept);
        }
    }

    /** Null unless the name stands for a plain file with a backup. */
    private static SnapshotManifest firstManifestOf(final Path file) throws IOException
    {
        if (OutputFile.isStandardOutput(file) || !Files.isRegularFile(file) || !Files.isReadable(file))
        {
            return null;
        }
        try (InputStream in = Files.newInputStream(file))
        {
            final UnsafeBuffer head = new UnsafeBuffer(in.readNBytes(HEAD_LENGTH + SnapshotManifest.FILE_LENGTH));
            final int at =
                head.capacity() > HEAD_LENGTH && MAGIC == head.getInt(0, ByteOrder.LITTLE_ENDIAN) ? HEAD_LENGTH : 0;
            SnapshotManifest.refuseIfLater(new UnsafeBuffer(head, at, head.capacity() - at), file.toString());
            return SnapshotManifest.decode(head, at, head.capacity() - at);
        }
    }

    private static byte[] head(final int count)
    {
        return ByteBuffer.allocate(HEAD_LENGTH).order(ByteOrder.LITTLE_ENDIAN)
            .putInt(MAGIC).putInt(VERSION).putInt(count).array();
    }

    /**
     * Reads a whole file, and so verifies it. It may be a pipe, or "-" for the standard input.
     *
     * @throws SnapshotException if the file is not a backup, or is damaged or incomplete.
     */
    public static List<Part> verify(final Path file) throws IOException
    {
        if (Files.isDirectory(file))
        {
            throw new IOException(file + " is a directory: name the file of a backup");
        }
        try (PushbackInputStream in =
            new PushbackInputStream(OutputFile.isDash(file) ? System.in : Files.newInputStream(file), HEAD_LENGTH))
        {
            final byte[] head = in.readNBytes(HEAD_LENGTH);
            if (head.length > 1 && GZIPInputStream.GZIP_MAGIC == (head[0] & 0xFF | (head[1] & 0xFF) << Byte.SIZE))
            {
                throw new SnapshotException(file + " is compressed: unpack it with gunzip first");
            }
            final int count = HEAD_LENGTH == head.length ? head[HEAD_LENGTH - Integer.BYTES] : 0;
            final boolean hasGroups = count > 1 && Arrays.equals(head, head(count));
            in.unread(hasGroups ? new byte[0] : head);
            final List<Part> parts = new ArrayList<>();
            long offset = hasGroups ? HEAD_LENGTH : 0;
            while (parts.size() < (hasGroups ? count : 1))
            {
                final Limited part = new Limited(in, Long.MAX_VALUE);
                final BackupReader backup = new BackupReader(part);
                final long length = Long.MAX_VALUE - part.left + backup.manifest().contentLength();
                part.left = backup.manifest().contentLength();
                backup.verify();
                if (hasGroups && backup.manifest().groupId() != parts.size())
                {
                    throw new SnapshotException("the backup is damaged: group " + parts.size() + " is missing");
                }
                parts.add(new Part(file, offset, length, backup.manifest()));
                offset += length;
            }
            if (in.read() >= 0)
            {
                throw new SnapshotException("the backup is damaged: its end does not fit its beginning: copy the " +
                    "file again, or use another backup");
            }
            return parts;
        }
    }

    /** Ends after a number of bytes, since a {@link BackupReader} refuses anything after its backup. */
    private static final class Limited extends FilterInputStream
    {
        private long left;

        Limited(final InputStream in, final long length)
        {
            super(in);
            left = length;
        }

        @Override
        public int read() throws IOException
        {
            final byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(final byte[] target, final int offset, final int length) throws IOException
        {
            final int count = 0 == left && length > 0 ? -1 : in.read(target, offset, (int)Math.min(length, left));
            left -= Math.max(0, count);
            return count;
        }
    }
}
