package io.ukehi.internal.log;

import io.ukehi.Child;
import io.ukehi.Programs;
import io.ukehi.internal.os.Jvm;
import io.ukehi.internal.segment.SegmentFiles;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.internal.storage.Storage;
import io.ukehi.log.CorruptionPolicy;
import io.ukehi.log.Durability;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Bytes that cannot be read are damage. Through a mapping they would end the process, so that each story is told in a
 * process of its own, which has to live to tell what it found.
 */
@Timeout(120)
class UnreadableSegmentTest
{
    private static final int SEGMENT_LENGTH = 64 * 1024;
    private static final int TRUNCATED_LENGTH = 8 * 1024;
    private static final String SECOND = SegmentFiles.fileName(1);

    @TempDir
    private Path directory;
    private long firstOfSecond;
    private long lastIndex;

    /** Three segments, closed cleanly. */
    @BeforeEach
    void fill()
    {
        try (FileStorage storage = FileStorage.open(directory))
        {
            final LogHarness harness = new LogHarness(storage, Durability.BATCH);
            harness.segmentLength = SEGMENT_LENGTH;
            harness.open();
            while (harness.firstOfSegment(2) > harness.history.lastIndex())
            {
                harness.append(10);
                harness.sync();
            }
            firstOfSecond = harness.firstOfSegment(1);
            lastIndex = harness.history.lastIndex();
            harness.close();
        }
    }

    private static SegmentedLog open(final Storage storage, final CorruptionPolicy policy)
    {
        return SegmentedLog.open(storage, LogHarness.config(Durability.BATCH).segmentLength(SEGMENT_LENGTH)
            .scrubBytesPerSecond(1L << 40).corruptionPolicy(policy), System::nanoTime);
    }

    /** What a process says, after it has shut down cleanly. */
    private List<String> tell(final String story, final String... tracer) throws IOException, InterruptedException
    {
        final Jvm jvm = Jvm.with("-XX:-CreateCoredumpOnCrash", "-XX:ErrorFile=" + directory.resolve("error.log"));
        return Child.run(0, Jvm.through(List.of(tracer), jvm.program(getClass(), story, directory))).lines().toList();
    }

    public static void main(final String[] args) throws IOException
    {
        try (FileStorage storage = FileStorage.open(Path.of(args[1])))
        {
            if ("start".equals(args[0]))
            {
                final RecoveryReport report = open(storage, CorruptionPolicy.TRUNCATE_TO_LAST_GOOD).recovery();
                System.out.println(report.lastIndex() + " " + report.fault().file() + " " + report.doubtfulTo());
                System.out.println(report.fault().what());
            }
            else
            {
                run(storage, Path.of(args[1]));
            }
        }
    }

    /** Another process truncates a file that is open here. */
    private static void run(final Storage storage, final Path data) throws IOException
    {
        final SegmentedLog log = open(storage, CorruptionPolicy.REFUSE_START);
        try (FileChannel channel = FileChannel.open(data.resolve(SECOND), StandardOpenOption.WRITE))
        {
            channel.truncate(TRUNCATED_LENGTH);
        }
        while (0 == log.damagedIndex())
        {
            // The scrub comes across it.
            log.flush();
            log.flusher().doWork();
        }
        final LogCursor cursor = new LogCursor();
        long index = 1;
        while (log.read(index, Long.MAX_VALUE, 4096, cursor) > 0)
        {
            index += cursor.count();
        }
        System.out.println(index + " " + log.damagedIndex());
        log.abandon();
    }

    @Test
    void shouldFindDamageWhenASegmentIsTruncatedUnderneathARunningLog() throws Exception
    {
        final String[] found = tell("run").getFirst().split(" ");
        final long damaged = Long.parseLong(found[1]);
        assertEquals(Long.parseLong(found[0]), damaged, "read up to the damage");
        assertTrue(damaged >= firstOfSecond && damaged < lastIndex);
    }

    @Tag("long")
    @Test
    void shouldActByThePolicyWhenTheDiskCannotReadASegmentAtAStart() throws Exception
    {
        Programs.assumeStrace();
        final List<String> said = tell("start", "strace", "-D", "-f", "-qq", "-o", "/dev/null",
            "-P", directory.toRealPath().resolve(SECOND).toString(),
            "-e", "trace=pread64", "-e", "inject=pread64:error=EIO");
        final String[] found = said.getFirst().split(" ");
        assertEquals(firstOfSecond - 1, Long.parseLong(found[0]));
        assertEquals(SECOND, found[1]);
        assertTrue(Long.parseLong(found[2]) >= lastIndex);
    }
}
