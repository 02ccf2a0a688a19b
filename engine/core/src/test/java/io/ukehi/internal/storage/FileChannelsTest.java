package io.ukehi.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileChannelsTest
{
    @Test
    void shouldStayOpenWhenAnInterruptedThreadWritesAndReads(@TempDir final Path directory) throws IOException
    {
        try (FileChannel channel = FileChannels.open(directory.resolve("file"),
            StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE))
        {
            Thread.currentThread().interrupt();
            assertEquals(8, channel.write(ByteBuffer.allocate(8), 0));
            channel.force(true);
            assertEquals(8, channel.read(ByteBuffer.allocate(8), 0));
            assertTrue(Thread.interrupted(), "the flag is left as it was");
            assertTrue(channel.isOpen());
        }
    }
}
