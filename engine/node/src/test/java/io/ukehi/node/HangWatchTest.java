package io.ukehi.node;

import io.ukehi.internal.replica.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class HangWatchTest implements CommandWatch.Watched
{
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long START_INDEX = 7;
    private static final List<StackTraceElement> BLOCKED = List.of(
        frame("java.util.concurrent.locks.ReentrantLock.lock"), frame("com.zaxxer.Pool.borrow"),
        frame("shop.Orders.writeAudit"), frame("shop.Orders.apply"), frame("io.ukehi.typed.TypedMachine.onCommand"),
        frame(Replica.class.getName() + ".apply"), frame(NodeAgent.class.getName() + ".doWork"));

    private final List<Throwable> errors = new ArrayList<>();
    private List<StackTraceElement> frames = BLOCKED;
    private long nowNs;
    private long index = START_INDEX;
    private boolean isRecovering;
    private final HangWatch watch =
        new HangWatch("member 1", this, START_INDEX,
            () -> null == frames ? null : new CycleStack(frames), () -> nowNs, errors::add);

    private static StackTraceElement frame(final String method)
    {
        final int dot = method.lastIndexOf('.');
        return new StackTraceElement(method.substring(0, dot), method.substring(dot + 1), "File.java", 1);
    }

    @Override
    public long cycleCount()
    {
        return 0;
    }

    @Override
    public long appliedIndex()
    {
        return index;
    }

    @Override
    public boolean isRecovering()
    {
        return isRecovering;
    }

    private String problemAfter(final int seconds)
    {
        for (int i = 0; i < seconds; i++)
        {
            nowNs += SECOND_NS;
            watch.doWork();
        }
        return watch.problem();
    }

    @Test
    void shouldNameTheApplicationsCodeOnceAndRecoverWithTheCycle()
    {
        assertNull(problemAfter(60));
        assertNotNull(problemAfter(100));
        assertEquals(1, errors.size());
        final String text = errors.getFirst().getMessage();
        assertTrue(text.contains("at com.zaxxer.Pool.borrow(File.java:1), called from shop.Orders.apply("), text);
        index++;
        assertNull(problemAfter(1));
    }

    @Test
    void shouldCountNeitherALongCycleThatAppliesCommandsNorAPauseOfTheProcess()
    {
        for (; index < START_INDEX + 5; index++)
        {
            assertNull(problemAfter(50));
        }
        problemAfter(1);
        nowNs += 10 * HangWatch.LIMIT_NS;
        assertNull(problemAfter(1));
    }

    @Test
    void shouldCountNeitherAReplayNorASnapshotNorANodeThatNobodyInvokes() throws ClassNotFoundException
    {
        isRecovering = true;
        assertNull(problemAfter(600));
        isRecovering = false;
        index = START_INDEX - 1;
        assertNull(problemAfter(600), "a long command that was in the log at the start");
        index++;
        frames = List.of(frame("shop.Orders.write"),
            frame(Class.forName("io.ukehi.internal.replica.ReplicaSnapshots").getName() + ".doWork"));
        assertNull(problemAfter(600));
        frames = null;
        assertNull(problemAfter(600));
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldNoticeAHangWhenOnlyProbesLookAndWhenTheThreadHasDiedBeforeAnyEntry()
    {
        frames = List.of();
        index = 0;
        for (int i = 0; i < 6; i++)
        {
            assertNull(watch.problem());
            nowNs += 10 * SECOND_NS;
        }
        assertNotNull(watch.problem());
    }
}
