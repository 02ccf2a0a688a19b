package io.ukehi.internal.aeron.driver;

import io.aeron.CncFileDescriptor;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.buffer.FileStoreLogFactory;
import io.aeron.driver.buffer.LogFactory;
import io.aeron.driver.buffer.RawLog;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.ukehi.internal.aeron.version.AeronInternals;
import io.ukehi.internal.aeron.version.AeronPart;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import org.agrona.CloseHelper;

/**
 * Lets a Unix group read and write the files of a member's media driver, and keeps all other users out. The driver
 * creates a file for each stream, and a JVM cannot change its umask. So this class stands in for the driver's factory
 * of these files, and changes their permissions before a client learns of them.
 */
public final class GroupAccess implements LogFactory
{
    /** The group cannot create or replace files. */
    private static final Set<PosixFilePermission> OF_DIRECTORY = PosixFilePermissions.fromString("rwxr-x---");
    private static final Set<PosixFilePermission> OF_FILE = PosixFilePermissions.fromString("rw-rw----");

    private final MediaDriver.Context context;
    private final GroupPrincipal group;
    private LogFactory files;

    /** Before the launch of the driver. */
    GroupAccess(final MediaDriver.Context context, final String groupName)
    {
        this.context = context;
        group = lookUp(groupName);
        AeronInternals.use(AeronPart.LOG_FACTORY, context, this);
    }

    private static GroupPrincipal lookUp(final String name)
    {
        try
        {
            if (!FileSystems.getDefault().supportedFileAttributeViews().contains("posix"))
            {
                throw new IllegalArgumentException("this system has no Unix groups: remove the setting");
            }
            return FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByGroupName(name);
        }
        catch (final IOException ex)
        {
            throw new IllegalArgumentException("this machine has no group " + name + ": create it with groupadd", ex);
        }
    }

    /** Why this process cannot give files to a group; null if it can, or if that shows only at the launch. */
    public static String problem(final String groupName)
    {
        try
        {
            final GroupPrincipal wanted = lookUp(groupName);
            final Path probe = Files.createTempFile("ukehi-group", null);
            try
            {
                give(probe, wanted, OF_FILE);
                return null;
            }
            finally
            {
                Files.delete(probe);
            }
        }
        catch (final IllegalArgumentException | UncheckedIOException ex)
        {
            return ex.getMessage();
        }
        catch (final IOException ignore)
        {
            // There is no place for temporary files.
            return null;
        }
    }

    /** After the launch: opens the driver's directory to the group, when the files in it are ready. */
    void open()
    {
        files();
        final Path directory = Path.of(context.aeronDirectoryName());
        give(directory.resolve(CncFileDescriptor.CNC_FILE), group, OF_FILE);
        for (final Path part : List.of(directory.resolve("images"), directory.resolve("publications"), directory))
        {
            give(part, group, OF_DIRECTORY);
        }
    }

    /** Aeron's own factory needs what the launch puts into the context. The driver's thread may ask first. */
    private synchronized LogFactory files()
    {
        if (null == files)
        {
            files = new FileStoreLogFactory(
                context.aeronDirectoryName(), context.filePageSize(), context.performStorageChecks(),
                context.lowStorageWarningThreshold(), context.errorHandler(),
                context.systemCounters().get(SystemCounterDescriptor.BYTES_CURRENTLY_MAPPED));
        }
        return files;
    }

    private static void give(final Path path, final GroupPrincipal to, final Set<PosixFilePermission> permissions)
    {
        final PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
        try
        {
            view.setGroup(to);
            view.setPermissions(permissions);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("cannot give files to the group " + to.getName() + " (" + ex.getMessage() +
                "): add the member's user to that group", ex);
        }
    }

    private RawLog share(final RawLog log)
    {
        try
        {
            give(Path.of(log.fileName()), group, OF_FILE);
            return log;
        }
        catch (final UncheckedIOException ex)
        {
            log.close();
            throw ex;
        }
    }

    @Override
    public RawLog newPublication(final long correlationId, final int termLength, final boolean isSparse)
    {
        return share(files().newPublication(correlationId, termLength, isSparse));
    }

    @Override
    public RawLog newImage(final long correlationId, final int termLength, final boolean isSparse)
    {
        return share(files().newImage(correlationId, termLength, isSparse));
    }

    @Override
    public synchronized void close()
    {
        CloseHelper.close(files);
    }
}
