package io.ukehi.internal.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ukehi.internal.storage.Storage;
import io.ukehi.log.StorageFullException;
import org.agrona.DirectBuffer;

/**
 * The file that describes the records of a member's present state. It has the layout of a {@link SnapshotNote}, with
 * the description in UTF-8. A new file is fsynced before it replaces the old one, so a crash leaves one of the two.
 */
public final class SchemaFile implements SnapshotJob
{
    /** Name in the directory of the snapshots. */
    public static final String FILE_NAME = "schema";

    private static final String NEW_NAME = FILE_NAME + SnapshotFiles.NEW;

    private final Storage storage;
    private final SnapshotWorker worker;
    /** The helper may run the jobs of two calls in any order, so each writes the text of the last call. */
    private volatile String wanted;
    private volatile String written;

    SchemaFile(final Storage storage, final SnapshotWorker worker)
    {
        this.storage = storage;
        this.worker = worker;
    }

    /** Reads the file, before the first {@link #write}. Returns an empty text if the file is missing or damaged. */
    public String read()
    {
        final DirectBuffer bytes = SnapshotNote.read(storage, FILE_NAME);
        written = null == bytes ? "" : bytes.getStringWithoutLengthUtf8(0, bytes.capacity());
        return written;
    }

    /** Lets the helper replace the file, unless it has this text. Returns false if the helper's queue is full. */
    public boolean write(final String text)
    {
        wanted = text;
        return worker.submit(this);
    }

    @Override
    public int doWork()
    {
        final String text = wanted;
        if (text.equals(written))
        {
            return 0;
        }
        if (storage.exists(NEW_NAME))
        {
            storage.delete(NEW_NAME);
        }
        try
        {
            SnapshotNote.write(storage, NEW_NAME, text.getBytes(UTF_8), true);
            storage.rename(NEW_NAME, FILE_NAME);
            storage.fsyncDirectory();
            written = text;
        }
        catch (final StorageFullException ex)
        {
            // The old file stays, and the member writes the text again with its next snapshot.
        }
        return 1;
    }

    @Override
    public boolean isDone()
    {
        return true;
    }

    /** The next start may be that of another build. */
    @Override
    public boolean isNeededAtClose()
    {
        return true;
    }
}
