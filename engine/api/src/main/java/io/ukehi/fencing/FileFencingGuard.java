package io.ukehi.fencing;

import io.ukehi.internal.os.FileOwners;
import io.ukehi.internal.os.LockedFile;
import io.ukehi.internal.os.Platform;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.zip.CRC32C;

/**
 * A {@link FencingGuard} that survives restarts and power cuts: a token is durable before its acceptance is reported.
 * <pre>
 *   0       4       8               16
 *  +-------+-------+---------------+
 *  | magic | CRC32C|  token  u64   |   zeros up to 4096
 *  +-------+-------+---------------+
 * </pre>
 * The record is little-endian. It is stored in two copies, at offsets 0 and 4096 of a file of 8192 bytes, so that no
 * page and no sector holds both. The CRC32C covers the rest of the copy. A store writes and fsyncs one copy, then the
 * other. The higher token of the valid copies counts, because tokens never fall. When the file is opened, it may have:
 * <ul>
 *   <li>two equal copies: the token was stored;</li>
 *   <li>a token and the one before it: the power failed between the two writes. The newer one counts, although its
 *   acceptance was never reported;</li>
 *   <li>one valid copy: the other one was torn while it was written, or was damaged later. The valid one counts. If the
 *   other was torn, its token was never reported; if it was damaged after a store, both had the same token;</li>
 *   <li>no valid copy: opening fails. An empty guard would accept a deposed writer.</li>
 * </ul>
 * Opening makes the token durable in both copies. {@link #open(Path)} never creates a missing guard, again because an
 * empty guard would accept a deposed writer. Use {@link #create(Path)} for a new resource only.
 * <p>
 * A token that was accepted before costs nothing. A newer one costs two fsyncs, 0.1 to 0.3 ms on a local disk. Only one
 * thread at a time may use the guard, namely the one that writes to the resource. A call from a second thread meanwhile
 * fails. The file is locked while it is open, so that two processes never guard with one file. The guard allocates
 * nothing after it is opened.
 * <p>
 * Do not open the guard's file by other means in the same process, because closing it again would release the lock.
 */
public final class FileFencingGuard implements AutoCloseable
{
    static final int COPY_LENGTH = 4096;
    static final int FILE_LENGTH = 2 * COPY_LENGTH;
    static final int TOKEN_OFFSET = 8;
    private static final int MAGIC_OFFSET = 0;
    private static final int CRC_OFFSET = 4;
    /** "UKFG". */
    private static final int MAGIC = 0x47464B55;

    private final AtomicBoolean isBusy = new AtomicBoolean();
    private final CRC32C crc = new CRC32C();
    private final ByteBuffer copy = ByteBuffer.allocateDirect(COPY_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
    private final GuardFile file;
    private long highest = FencingToken.NONE;
    private boolean isUnknown;

    private FileFencingGuard(final GuardFile file)
    {
        this.file = file;
    }

    /**
     * Creates the guard of a resource that had none. The file and its name are durable on return.
     *
     * @param path the path of the file, in a directory that exists.
     * @return the guard, which has seen no token.
     * @throws FileAlreadyExistsException if the guard exists: open it.
     * @throws IOException                if the file cannot be created. An incomplete file is never accepted as a
     *                                    guard.
     */
    public static FileFencingGuard create(final Path path) throws IOException
    {
        final Path unfinished = path.resolveSibling(path.getFileName() + ".new");
        // It may be left over from an interrupted creation, or another process is creating it. The lock shows which.
        final GuardFile.OfChannel file = locked(LockedFile.create(unfinished), path);
        try
        {
            // Check only while holding the lock: another process may have renamed this file a moment ago.
            if (Files.exists(path))
            {
                throw new FileAlreadyExistsException(path.toString());
            }
            file.channel().truncate(0);
            final FileFencingGuard guard = create(file);
            Files.move(unfinished, path, StandardCopyOption.ATOMIC_MOVE);
            fsyncDirectory(path);
            return guard;
        }
        catch (final IOException | RuntimeException ex)
        {
            closeAfter(ex, file);
            throw ex;
        }
    }

    /**
     * Opens the existing guard of a resource.
     *
     * @param path the path of a file that {@link #create(Path)} made.
     * @return the guard, which knows the highest token that it ever accepted.
     * @throws NoSuchFileException if the file does not exist, because the resource never had a guard or has lost it.
     * @throws IOException         if the file has no valid copy, is in use, or cannot be read or fsynced.
     */
    public static FileFencingGuard open(final Path path) throws IOException
    {
        FileOwners.refuseIfPlanted(path);
        final GuardFile.OfChannel file = locked(LockedFile.open(path), path);
        try
        {
            final FileFencingGuard guard = open(file, path.toString());
            // The process that created the file may have died before its name was durable.
            fsyncDirectory(path);
            return guard;
        }
        catch (final IOException | RuntimeException ex)
        {
            closeAfter(ex, file);
            throw ex;
        }
    }

    static FileFencingGuard open(final GuardFile file, final String name) throws IOException
    {
        final FileFencingGuard guard = new FileFencingGuard(file);
        guard.recover(name);
        return guard;
    }

    static FileFencingGuard create(final GuardFile file) throws IOException
    {
        final FileFencingGuard guard = new FileFencingGuard(file);
        guard.put(0, FencingToken.NONE);
        guard.put(COPY_LENGTH, FencingToken.NONE);
        return guard;
    }

    private static GuardFile.OfChannel locked(final LockedFile lock, final Path path) throws IOException
    {
        if (null == lock)
        {
            throw new IOException("the guard " + path + " is in use, by this process or another one: close that " +
                "guard first. If an undeployed application has left it open, it is in use until the garbage " +
                "collector has removed that application, or the process has ended");
        }
        return new GuardFile.OfChannel(lock, lock.channel());
    }

    private static void fsyncDirectory(final Path path) throws IOException
    {
        Platform.fsyncDirectory(path.toAbsolutePath().getParent());
    }

    private static void closeAfter(final Exception failure, final GuardFile file)
    {
        try
        {
            file.close();
        }
        catch (final IOException ex)
        {
            failure.addSuppressed(ex);
        }
    }

    private void recover(final String name) throws IOException
    {
        final boolean isWhole = FILE_LENGTH == file.length();
        final boolean isFirstValid = isWhole && read(0);
        final long first = copy.getLong(TOKEN_OFFSET);
        final boolean isSecondValid = isWhole && read(COPY_LENGTH);
        final long second = copy.getLong(TOKEN_OFFSET);
        if (!isFirstValid && !isSecondValid)
        {
            throw new IOException("the guard " + name + " holds no valid token, so the newest token is unknown. Make " +
                "sure that no earlier writer is left before you create a new guard");
        }
        final boolean isFirst = isFirstValid && (!isSecondValid || FencingToken.isBefore(second, first));
        highest = isFirst ? first : second;
        // The process that wrote the copy may have died before its fsync.
        file.fsync();
        if (!isFirstValid || !isSecondValid || first != second)
        {
            put(isFirst ? COPY_LENGTH : 0, highest);
        }
    }

    /** Reads a copy. Returns whether it is valid. */
    private boolean read(final int position) throws IOException
    {
        copy.clear();
        file.read(copy, position);
        return !copy.hasRemaining() && MAGIC == copy.getInt(MAGIC_OFFSET) && computeCrc() == copy.getInt(CRC_OFFSET);
    }

    private int computeCrc()
    {
        crc.reset();
        copy.position(TOKEN_OFFSET).limit(COPY_LENGTH);
        crc.update(copy);
        copy.clear();
        return (int)crc.getValue();
    }

    /**
     * As {@link FencingGuard#tryAccept(long)}, but an accepted token is durable when the call returns.
     *
     * @throws UncheckedIOException  if this or an earlier token could not be made durable, for example because the
     *                               thread was interrupted. The guard then accepts nothing until it is opened again.
     * @throws IllegalStateException if the guard is closed, or another thread is using it.
     */
    public boolean tryAccept(final long token)
    {
        return accept(token, true);
    }

    /**
     * As {@link FencingGuard#tryAcceptOnce(long)}, but an accepted token is durable when the call returns. A token that
     * was being stored when the power failed may count as seen, although its acceptance was not reported. Then the
     * write is lost instead of done twice.
     *
     * @throws UncheckedIOException  as for {@link #tryAccept(long)}.
     * @throws IllegalStateException as for {@link #tryAccept(long)}.
     */
    public boolean tryAcceptOnce(final long token)
    {
        return accept(token, false);
    }

    private boolean accept(final long token, final boolean mayRepeat)
    {
        if (!isBusy.compareAndSet(false, true))
        {
            throw new IllegalStateException("the guard is closed, or in use by another thread");
        }
        try
        {
            if (isUnknown)
            {
                throw new UncheckedIOException(new IOException("the guard cannot be used after a failed write"));
            }
            final boolean isNewer = FencingToken.isBefore(highest, token);
            if (isNewer)
            {
                store(token);
            }
            return isNewer || mayRepeat && FencingToken.NONE != token && highest == token;
        }
        finally
        {
            isBusy.set(false);
        }
    }

    private void store(final long token)
    {
        isUnknown = true;
        try
        {
            put(0, token);
            put(COPY_LENGTH, token);
        }
        catch (final IOException ex)
        {
            // An interrupt closes only the channel, so the file would still count as in use at the next opening.
            closeAfter(ex, file);
            throw new UncheckedIOException(ex);
        }
        highest = token;
        isUnknown = false;
    }

    private void put(final int position, final long token) throws IOException
    {
        copy.clear();
        while (copy.hasRemaining())
        {
            copy.putLong(0);
        }
        copy.putInt(MAGIC_OFFSET, MAGIC).putLong(TOKEN_OFFSET, token);
        copy.putInt(CRC_OFFSET, computeCrc());
        file.write(copy, position);
        file.fsync();
    }

    /**
     * The highest accepted token, {@link FencingToken#NONE} if there was none. Only the thread that uses the guard may
     * call this.
     */
    public long highest()
    {
        return highest;
    }

    /** Closes the file and releases its lock. Further calls do nothing. All accepted tokens are durable already. */
    @Override
    public void close() throws IOException
    {
        // This is never reset, so nothing is accepted from now on.
        isBusy.set(true);
        file.close();
    }
}
