package io.ukehi.internal.aeron.driver;

import io.aeron.CommonContext;
import io.ukehi.internal.os.Platform;
import io.ukehi.internal.shm.DriverCounters;
import java.io.File;
import java.util.function.Predicate;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersReader;

/**
 * Watches a directory in which a member's media driver may run. It allocates only when files come or go there. Owned by
 * one thread.
 */
public final class DriverPlace implements AutoCloseable
{
    public final String name;
    private final boolean isAwaited;
    private final Predicate<DirectBuffer> isMember;
    private final UnsafeBuffer key = new UnsafeBuffer(0, 0);
    private final DirectoryStamp stamp;
    private final File counterFile;
    private boolean isPlanted;
    /** Both are null without a driver's files. */
    private DriverFiles files;
    private CountersReader counters;
    private boolean wasWritable;
    private boolean wasActive;
    private boolean hadMember;

    /**
     * @param isAwaited whether a driver counts that does not have the member yet.
     * @param isMember  tests the key of a member's first counter.
     */
    public DriverPlace(final String name, final boolean isAwaited, final Predicate<DirectBuffer> isMember)
    {
        this.name = name;
        this.isAwaited = isAwaited;
        this.isMember = isMember;
        stamp = new DirectoryStamp(name);
        counterFile = CommonContext.newCncFile(name);
    }

    /** Whether the member ran here at the last call of {@link #hasChanged()}. */
    public boolean hadMember()
    {
        return hadMember;
    }

    /** Whether the member or its driver has come, gone or been replaced since the last call. */
    public boolean hasChanged()
    {
        final boolean hasOtherFiles = stamp.mayHaveChanged();
        if (hasOtherFiles)
        {
            close();
            isPlanted = NamedDirectory.isPlanted(name);
        }
        final boolean isWritable = counterFile.canWrite();
        if (null == files && isWritable && !isPlanted)
        {
            map();
        }
        final boolean isActive = null != files && NamedDirectory.isRecent(files.heartbeatMs());
        final boolean hasMember = isActive &&
            DriverCounters.NONE != DriverCounters.find(counters, DriverCounters.MEMBER_TYPE_ID, key, isMember);
        final boolean hasChanged = hasMember != hadMember ||
            (isAwaited || hasMember) && (hasOtherFiles || isWritable != wasWritable || isActive != wasActive);
        wasWritable = isWritable;
        wasActive = isActive;
        hadMember = hasMember;
        if (Platform.IS_WINDOWS)
        {
            // There the next driver could not remove a mapped file.
            close();
        }
        return hasChanged;
    }

    private void map()
    {
        try
        {
            files = DriverFiles.map(name);
            counters = null == files ? null : files.counters();
        }
        catch (final Exception ignore)
        {
            // The file was removed at this moment.
            close();
        }
    }

    @Override
    public void close()
    {
        CloseHelper.close(files);
        files = null;
        counters = null;
    }
}
