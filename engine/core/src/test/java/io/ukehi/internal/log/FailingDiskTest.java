package io.ukehi.internal.log;

import io.ukehi.Child;
import io.ukehi.Programs;
import io.ukehi.internal.os.Jvm;
import io.ukehi.internal.storage.FileStorage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * System calls of a real process that fail from some moment on, by {@code strace}: it says so and ends, tells nobody of
 * anything durable any more, and what it told before is there. {@code msync} is not in use: a mapping is never fsynced,
 * its file is.
 */
@Tag("long")
@Timeout(120)
@BothWriteModes
class FailingDiskTest
{
    @Parameter
    private boolean isMapped;
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({
        "fdatasync, EIO, 30, cannot fsync",
        "fdatasync, ENOSPC, 31, cannot fsync",
        "fdatasync, EIO, 60, cannot fsync",
        "pwrite64, EIO, 180, cannot write",
        "pwrite64, EIO, 401, cannot write",
        "pwrite64, ENOSPC, 180, cannot write",
        "pwrite64, ENOSPC, 402, cannot write"})
    void shouldEndAndHoldWhatItToldWhenASystemCallFails(
        final String systemCall, final String error, final int when, final String message) throws Exception
    {
        Programs.assumeStrace();
        final Path data = directory.resolve("data");
        final List<String> strace = List.of("strace", "-D", "-f", "-qq", "-o", "/dev/null", "-e", "trace=" + systemCall,
            "-e", "inject=" + systemCall + ":error=" + error + ":when=" + when + "+");
        final List<String> lines = Child.run(
            1, Jvm.through(strace, Jvm.with().program(PowerCutWorker.class, data, isMapped, "BATCH"))).lines().toList();
        final long durable = lines.stream().filter(line -> line.startsWith("durable "))
            .mapToLong(line -> Long.parseLong(line.substring(8))).reduce(0, (before, last) -> last);

        final String said = lines.getLast();
        assertTrue(said.startsWith("failed ") && said.contains(message), said);
        try (FileStorage storage = FileStorage.open(data);
            SegmentedLog log = SegmentedLog.open(storage, PowerCutWorker.config(), System::nanoTime))
        {
            PowerCutWorker.assertHolds(log, durable);
        }
    }
}
