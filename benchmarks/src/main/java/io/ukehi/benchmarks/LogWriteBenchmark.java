package io.ukehi.benchmarks;

import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.os.OwnDirectory;
import io.ukehi.internal.settings.SettingList;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.log.Durability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Compares the log's two write modes. One operation appends a batch of entries of 64 bytes, and ends when they are
 * durable. One thread does the flusher's work too. Between operations it prepares and recycles segments, which is not
 * measured. The files are in {@code -Dukehi.benchmark.dir}, or in the temporary directory.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 2, time = 1)
@Measurement(iterations = 2, time = 1)
@Fork(1)
public class LogWriteBenchmark
{
    @Param({"ASYNC", "BATCH", "EVERY"})
    private Durability durability;

    @Param({"1", "100"})
    private int entries;

    @Param({"false", "true"})
    private boolean mapped;

    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[64]);
    private Path directory;
    private FileStorage storage;
    private SegmentedLog log;

    @Setup(Level.Trial)
    public void begin() throws IOException
    {
        final Path parent = Path.of(
            System.getProperty(SettingList.BENCHMARK_DIR_PROP_NAME, System.getProperty("java.io.tmpdir")));
        directory = Files.createTempDirectory(parent, "ukehi-log-write");
        storage = FileStorage.open(directory);
        final LogConfig config = new LogConfig()
            .segmentLength(16 * 1024 * 1024).durability(durability).isMapped(mapped).logId(1);
        log = SegmentedLog.open(storage, config, SystemNanoClock.INSTANCE);
    }

    @Setup(Level.Invocation)
    public void prepareSegments()
    {
        log.purgeTo(log.lastIndex());
        while (log.flusher().doWork() > 0)
        {
            log.flush();
        }
    }

    @Benchmark
    public long write()
    {
        for (int i = 0; i < entries; i++)
        {
            if (log.append(1, 1, 1, 1, payload, 0, payload.capacity()) < 0)
            {
                throw new IllegalStateException("the log has no room");
            }
        }
        log.flush();
        while (log.durableIndex() < log.lastIndex())
        {
            log.flusher().doWork();
            log.flush();
        }
        return log.durableIndex();
    }

    @TearDown(Level.Trial)
    public void end()
    {
        log.abandon();
        storage.close();
        OwnDirectory.delete(directory);
    }
}
