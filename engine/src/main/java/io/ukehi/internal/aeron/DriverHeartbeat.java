package io.ukehi.internal.aeron;

import io.aeron.CncFileDescriptor;
import io.aeron.CommonContext;
import java.nio.MappedByteBuffer;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;

/**
 * Tells whether the media driver of another process is alive: its heartbeat changes once a second. Only the change
 * counts, not the value. So wall clocks do not matter, and a killed driver does not seem alive.
 */
public final class DriverHeartbeat
{
    private static final long NONE = 0;

    private final String directoryName;
    private long last = NONE;

    public DriverHeartbeat(final String directoryName)
    {
        this.directoryName = directoryName;
    }

    /** Whether the heartbeat has changed since the last call. Does not wait. */
    public boolean hasChanged()
    {
        final long before = last;
        last = read();
        return NONE != before && last > NONE && last != before;
    }

    private long read()
    {
        try
        {
            final MappedByteBuffer file =
                new CommonContext().aeronDirectoryName(directoryName).concludeAeronDirectory().mapExistingCncFile(null);
            if (null == file)
            {
                return NONE;
            }
            try
            {
                final UnsafeBuffer metaData = CncFileDescriptor.createMetaDataBuffer(file);
                return 0 == metaData.getIntVolatile(CncFileDescriptor.cncVersionOffset(0)) ? NONE :
                    new ManyToOneRingBuffer(CncFileDescriptor.createToDriverBuffer(file, metaData))
                        .consumerHeartbeatTime();
            }
            finally
            {
                BufferUtil.free(file);
            }
        }
        catch (final RuntimeException ignore)
        {
            // The file was removed, or is being created.
            return NONE;
        }
    }
}
