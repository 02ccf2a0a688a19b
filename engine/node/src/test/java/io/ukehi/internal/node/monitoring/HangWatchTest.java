package io.ukehi.internal.node.monitoring;

import io.ukehi.internal.node.cycle.NodeAgent;
import io.ukehi.internal.replica.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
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
    private boolean isRunnable;
    private boolean isHeapFull;
    private final HangWatch watch =
        new HangWatch("member 1", this, START_INDEX,
            () -> null == frames ? null : new CycleStack(frames, isRunnable), () -> nowNs, this::onError);

    private void onError(final Throwable error)
    {
        if (isHeapFull)
        {
            throw new OutOfMemoryError("of a test");
        }
        errors.add(error);
    }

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

    private static List<StackTraceElement> inSnapshot(final String innermost, final String method)
        throws ClassNotFoundException
    {
        final Class<?> snapshots = Class.forName("io.ukehi.internal.replica.ReplicaSnapshots");
        assertTrue(Stream.of(snapshots.getDeclaredMethods()).anyMatch(known -> method.equals(known.getName())));
        return List.of(frame(innermost), frame("shop.Orders.freeze"), frame(snapshots.getName() + "." + method));
    }

    private void assertPlaceIsLogged(final int times, final String place)
    {
        assertEquals(times, errors.size(), errors::toString);
        errors.forEach(error -> assertTrue(error.getMessage().contains(place), error::getMessage));
    }

    @Test
    void shouldCountNothingWhenNobodyInvokesTheNode()
    {
        frames = null;
        assertNull(problemAfter(1000));
        assertEquals(List.of(), errors);
    }

    @ParameterizedTest
    @CsvSource({
        "jdk.internal.misc.Unsafe.park, false", "sun.nio.ch.Net.poll, true", "java.lang.Thread.yield0, true",
        "sun.nio.ch.UnixFileDispatcherImpl.lock0, true"})
    void shouldNotBeLiveWhenASnapshotWaitsAtOnePlace(final String innermost, final boolean isShownRunnable)
        throws ClassNotFoundException
    {
        frames = inSnapshot(innermost, "begin");
        isRunnable = isShownRunnable;
        assertNull(problemAfter(59));
        assertNotNull(problemAfter(2));
        assertNotNull(problemAfter(600));
        assertPlaceIsLogged(1, "shop.Orders.freeze");
    }

    @Test
    void shouldStayLiveAndLogThePlaceWhileASnapshotComputesOrMovesOn() throws ClassNotFoundException
    {
        frames = inSnapshot("java.util.HashMap.putAll", "begin");
        isRunnable = true;
        assertNull(problemAfter(1000));
        isRunnable = false;
        for (int i = 0; i < 10; i++)
        {
            frames = inSnapshot("java.lang.Object.wait" + i, "begin");
            assertNull(problemAfter(50));
        }
        assertPlaceIsLogged(1, "shop.Orders.freeze");
        assertNotNull(problemAfter(20));
        assertPlaceIsLogged(2, "shop.Orders.freeze");
    }

    @ParameterizedTest
    @ValueSource(strings = {"start", "command of the log", "loader"})
    void shouldWaitTenMinutesAndLogThePlaceWhenARestartWouldRepeatTheWait(final String phase)
        throws ClassNotFoundException
    {
        isRecovering = "start".equals(phase);
        index = "command of the log".equals(phase) ? START_INDEX - 1 : START_INDEX;
        frames = "loader".equals(phase) ? inSnapshot("jdk.internal.misc.Unsafe.park", "doLoad") : BLOCKED;
        assertNull(problemAfter(61));
        assertPlaceIsLogged(1, "shop.Orders.");
        assertNull(problemAfter(530));
        assertNotNull(problemAfter(20));
        assertPlaceIsLogged(2, "shop.Orders.");
    }

    @Test
    void shouldNotBeLiveWhenACommandComputesForAMinute()
    {
        isRunnable = true;
        assertNotNull(problemAfter(61));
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

    @Test
    void shouldReportAHangLaterWhenTheFirstReportHasLackedMemory()
    {
        isHeapFull = true;
        assertThrows(OutOfMemoryError.class, () -> problemAfter(70));
        isHeapFull = false;
        problemAfter(5);
        assertPlaceIsLogged(1, "shop.Orders.apply");
    }

    @Test
    void shouldLogTheNewPlaceWhenALongSnapshotGoesOnToReadAPipe() throws ClassNotFoundException
    {
        frames = inSnapshot("java.util.HashMap.putAll", "begin");
        isRunnable = true;
        problemAfter(100);
        assertPlaceIsLogged(1, "shop.Orders.freeze");
        errors.clear();
        frames = List.of(frame("java.io.FileInputStream.readBytes"), frame("shop.Orders.askTool"), frames.getLast());
        problemAfter(1000);
        assertPlaceIsLogged(1, "shop.Orders.askTool");
    }
}
