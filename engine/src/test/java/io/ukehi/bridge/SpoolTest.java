package io.ukehi.bridge;

import io.aeron.cluster.client.ClusterException;
import java.nio.file.Path;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

class SpoolTest
{
    private static final int LENGTH = 1024 * 1024;

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"", "missing"})
    void shouldReturnRecordsInOrderAlsoIfItCannotMakeItsFile(final String place)
    {
        final int count = Spool.HEAP_LENGTH / LENGTH + 4;
        final UnsafeBuffer record = new UnsafeBuffer(new byte[LENGTH]);
        try (Spool spool = new Spool(directory.resolve(place).toString(), Long.MAX_VALUE))
        {
            for (int i = 0; i < count; i++)
            {
                record.putInt(0, i);
                // The short ones still fit on the heap after long ones have gone to the file.
                spool.write(record, 0, LENGTH - 100 - i);
                spool.write(record, 0, Integer.BYTES);
            }
            for (int i = 0; i < 2 * count; i++)
            {
                final DirectBuffer read = spool.poll();
                assertEquals(i / 2, read.getInt(0));
                assertEquals(0 == i % 2 ? LENGTH - 100 - i / 2 : Integer.BYTES, read.capacity());
            }
            assertNull(spool.poll());
        }
    }

    @Test
    void shouldGiveUpBeforeTheHeapIsFullIfTheDiskHasNoRoom()
    {
        final UnsafeBuffer record = new UnsafeBuffer(new byte[Spool.HEAP_LENGTH]);
        try (Spool spool = new Spool(directory.resolve("missing").toString(), Spool.HEAP_LENGTH))
        {
            spool.write(record, 0, record.capacity());
            assertThrows(ClusterException.class, () -> spool.write(record, 0, 1));
        }
    }
}
