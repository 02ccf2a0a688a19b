package io.ukehi.benchmarks.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FloorLogTest
{
    @Test
    void shouldWriteBothPartsWhenAMessagePassesTheEndOfTheRing(@TempDir final Path directory) throws Exception
    {
        final Semaphore syncs = new Semaphore(0);
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[]{1, 2, 3});
        final int lastOffset = FloorLog.CAPACITY - 1;
        try (FloorLog log = new FloorLog(directory.resolve("log"), syncs::release))
        {
            log.append(new UnsafeBuffer(new byte[lastOffset]), 0, lastOffset);
            log.submit();
            assertTrue(syncs.tryAcquire(1, TimeUnit.MINUTES));
            log.append(bytes, 1, 2);
            log.submit();
            assertTrue(syncs.tryAcquire(2, 1, TimeUnit.MINUTES));
            assertEquals(log.end(), log.durable());
        }

        final byte[] file = Files.readAllBytes(directory.resolve("log"));
        assertEquals(FloorLog.CAPACITY, file.length);
        assertEquals(2, file[lastOffset]);
        assertEquals(3, file[0]);
    }
}
