package io.ukehi.bridge;

import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.logbuffer.Header;
import io.ukehi.sim.SimApplication;
import io.ukehi.sim.Violation;
import io.ukehi.sim.World;
import io.ukehi.statemachine.StateMachine;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the leader's decisions in simulated clusters. All members apply a wrong decision alike, so the service checks
 * its events itself.
 */
@Tag("compute")
class SimulatedDecisionsTest
{
    private static final long LEADERS_TIMER = 0;

    /** A command is one byte. A message of the service to itself is a number of eight bytes. */
    private static final class CheckingService extends ScriptedService
    {
        private final Long2LongHashMap deadlines = new Long2LongHashMap(Long.MAX_VALUE);
        private final UnsafeBuffer message = new UnsafeBuffer(new byte[Long.BYTES]);
        private long lastTimerId;
        private long lastSent;
        private long lastReceived;

        @Override
        public void onSessionMessage(
            final ClientSession session, final long timestamp, final DirectBuffer buffer, final int offset,
            final int length, final Header header)
        {
            if (Long.BYTES == length)
            {
                check(++lastReceived == buffer.getLong(offset), "a service gets its own messages once and in order");
                return;
            }
            final int choice = buffer.getByte(offset);
            if (0 == choice % 3)
            {
                deadlines.put(++lastTimerId, timestamp + choice);
                cluster.scheduleTimer(lastTimerId, timestamp + choice);
            }
            else if (1 == choice % 3)
            {
                message.putLong(0, ++lastSent);
                cluster.offer(message, 0, Long.BYTES);
            }
            else if (Cluster.Role.LEADER == role)
            {
                cluster.scheduleTimer(LEADERS_TIMER, timestamp + choice);
            }
        }

        @Override
        public void onTimerEvent(final long timerId, final long timestamp)
        {
            check(LEADERS_TIMER == timerId || deadlines.remove(timerId) <= timestamp,
                "a service's timer fires once, and not early");
        }
    }

    private static void check(final boolean holds, final String rule)
    {
        if (!holds)
        {
            throw new Violation(rule);
        }
    }

    /** Runs one seed, also with planted faults. */
    static void simulate(final long seed)
    {
        try (BridgeDriver driver = new BridgeDriver(new ClusteredServiceContainer.Context()))
        {
            new World(seed, null, new SimApplication()
            {
                @Override
                public StateMachine newStateMachine()
                {
                    return new ServiceBridge(1, CheckingService::new, new ClusteredServiceContainer.Context()
                        .aeron(driver.aeron()).errorHandler(LangUtil::rethrowUnchecked)).withoutSnapshots();
                }

                @Override
                public int encodeCommand(final RandomGenerator random, final MutableDirectBuffer buffer, final int at)
                {
                    buffer.putByte(at, (byte)random.nextInt(100));
                    return 1;
                }
            }).run(10_000);
        }
    }

    @Tag("long")
    @Test
    void shouldGiveAServiceEachEventOnceWhenLeadersChange()
    {
        LongStream.rangeClosed(1, Long.getLong("ukehi.bridge.seeds", 10)).forEach(SimulatedDecisionsTest::simulate);
    }
}
