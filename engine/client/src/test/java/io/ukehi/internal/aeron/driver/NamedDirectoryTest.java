package io.ukehi.internal.aeron.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.CncFileDescriptor;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NamedDirectoryTest
{
    @TempDir
    private Path directory;

    private String obstacle()
    {
        return NamedDirectory.obstacle(directory.toString(), ns -> {});
    }

    @ParameterizedTest
    @ValueSource(strings = {"thesis.txt", "publications/thesis.txt"})
    void shouldNameAFileThatNoDriverHasWritten(final String name) throws IOException
    {
        Files.createDirectory(directory.resolve("publications"));
        Files.createFile(directory.resolve(name));
        assertTrue(obstacle().endsWith("thesis.txt"), obstacle());
    }

    @Test
    void shouldTellARunningDriverFromADeadOne()
    {
        final String name = directory.toString();
        final String running = "a media driver runs in " + name + " already";
        MediaDriver.launch(new MediaDriver.Context().aeronDirectoryName(name).threadingMode(ThreadingMode.INVOKER))
            .close();
        assertNull(obstacle(), "closed");
        final MappedByteBuffer file = IoUtil.mapExistingFile(directory.resolve("cnc.dat").toFile(), "cnc");
        final UnsafeBuffer metaData = CncFileDescriptor.createMetaDataBuffer(file);
        final RingBuffer commands = new ManyToOneRingBuffer(CncFileDescriptor.createToDriverBuffer(file, metaData));
        commands.consumerHeartbeatTime(1);
        assertEquals(running, obstacle(), "paused");

        final long freshMs = Long.MAX_VALUE / 2;
        commands.consumerHeartbeatTime(freshMs);
        metaData.putLong(CncFileDescriptor.startTimestampOffset(0), 1);
        assertNull(obstacle(), "killed, and a later process has its id");
        assertEquals(running, NamedDirectory.obstacle(name, ns -> commands.consumerHeartbeatTime(freshMs + 1)),
            "in another container");
        metaData.putInt(CncFileDescriptor.cncVersionOffset(0), 0);
        assertNull(obstacle(), "killed while it started");
        IoUtil.unmap(file);
    }
}
