package io.ukehi.internal.media;

import io.aeron.CncFileDescriptor;
import io.aeron.CommonContext;
import java.io.File;
import java.nio.MappedByteBuffer;
import java.util.Set;
import java.util.stream.Stream;
import org.agrona.IoUtil;

/** A directory that the user has named for a media driver. A driver deletes all that is in it when it starts. */
public final class NamedDirectory
{
    private static final Set<String> DRIVER_FILES =
        Set.of(CncFileDescriptor.CNC_FILE, "publications", "loss-report.dat");

    private NamedDirectory()
    {
    }

    /** Why no driver may start in a directory; null if one may. */
    public static String obstacle(final String name)
    {
        if (isActive(name) && isProcessAlive(name))
        {
            return "a media driver runs in " + name + " already";
        }
        final String[] files = new File(name).list();
        return null == files || 0 == files.length || Stream.of(files).anyMatch(DRIVER_FILES::contains) ?
            null : "a media driver would delete the files in " + name;
    }

    /** Whether a driver has lately shown that it runs in a directory. */
    public static boolean isActive(final String name)
    {
        return CommonContext.isDriverActive(new File(name), CommonContext.DEFAULT_DRIVER_TIMEOUT_MS, message -> {});
    }

    /** The directory of a killed driver looks alive for some seconds. */
    private static boolean isProcessAlive(final String name)
    {
        final MappedByteBuffer file =
            IoUtil.mapExistingFile(CommonContext.newCncFile(name), CncFileDescriptor.CNC_FILE);
        try
        {
            return ProcessHandle.of(CncFileDescriptor.pid(CncFileDescriptor.createMetaDataBuffer(file)))
                .map(ProcessHandle::isAlive).orElse(false);
        }
        finally
        {
            IoUtil.unmap(file);
        }
    }
}
