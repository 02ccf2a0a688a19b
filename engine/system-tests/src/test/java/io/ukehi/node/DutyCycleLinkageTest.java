package io.ukehi.node;

import io.ukehi.Await;
import io.ukehi.Child;
import io.ukehi.internal.os.Jvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The JVM links each method only once, so the members run in a process of their own. */
@Tag("long")
class DutyCycleLinkageTest
{
    private static final String ON_DUTY = "on the duty cycle: ";
    private static final String ELSEWHERE = "elsewhere: ";

    @Test
    void shouldLinkNoMethodOfARecordOnTheDutyCycle(@TempDir final Path directory) throws Exception
    {
        final Jvm jvm =
            Jvm.brief("-Daeron.counters.buffer.length=1m", "-Djava.lang.invoke.MethodHandle.TRACE_METHOD_LINKAGE=true");
        final List<String> lines = Child.run(0, jvm.program(getClass(), directory)).lines().toList();
        assertEquals(List.of(), lines.stream().filter(line -> line.startsWith(ON_DUTY)).toList());
        assertTrue(lines.stream().anyMatch(line -> line.startsWith(ELSEWHERE)), "the JVM traces what it links");
    }

    /** Takes a cluster through an election, a client's command, a new member, a snapshot and a handover. */
    public static void main(final String[] args) throws Exception
    {
        // The JVM prints its trace on the thread that links.
        System.setOut(new PrintStream(OutputStream.nullOutputStream())
        {
            @Override
            public void println(final String line)
            {
                if (line.contains("ObjectMethods"))
                {
                    final boolean isOnDuty = Thread.currentThread().getName().matches("ukehi-node-\\d+");
                    System.err.println((isOnDuty ? ON_DUTY : ELSEWHERE).concat(line));
                }
            }
        });
        try (TestCluster cluster = new TestCluster(Path.of(args[0]), 2, 1))
        {
            final UkehiNode leader =
                cluster.settings(context -> context.listener(new NodeListener() {})).start().awaitLeader();
            leader.client().submit(new byte[1]).get();
            cluster.start(3);
            assertTrue(leader.addMember(cluster.address(3)).get().isSuccess());
            leader.takeSnapshot();
            Await.await(() -> leader.counter(NodeCounters.Kind.SNAPSHOT_INDEX) > 0);
            cluster.stop(leader.context().memberId());
            TestCluster.put(cluster.awaitLeader(), "a", "1");
        }
    }
}
