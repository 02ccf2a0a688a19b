package io.ukehi.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.ukehi.sim.environment.SimClock;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import java.util.random.RandomGenerator;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The simulator accuses no state machine of what the engine allows. */
@Tag("long")
@Tag("compute")
@Tag("slow")
class CorrectApplicationsTest
{
    /** It answers no queries, and may have a timer that sets itself again. */
    private static final class Ticker implements StateMachine, SimApplication
    {
        private final long periodNs;
        private final boolean isAsked;
        private Services services;
        private long sum;

        Ticker(final long periodNs, final boolean isAsked)
        {
            this.periodNs = periodNs;
            this.isAsked = isAsked;
        }

        @Override
        public StateMachine newStateMachine()
        {
            return new Ticker(periodNs, isAsked);
        }

        @Override
        public int encodeCommand(final RandomGenerator random, final MutableDirectBuffer buffer, final int offset)
        {
            return 0;
        }

        @Override
        public int encodeQuery(final RandomGenerator random, final MutableDirectBuffer buffer, final int offset)
        {
            return isAsked ? 0 : NO_QUERIES;
        }

        @Override
        public void onStart(final Services engine)
        {
            services = engine;
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            onTimer(header, 1);
        }

        @Override
        public void onTimer(final CommandHeader header, final long timerId)
        {
            sum += header.index();
            if (periodNs > 0)
            {
                services.schedule(timerId, header.clusterTimeNs() + periodNs);
            }
        }

        @Override
        public SnapshotTask onTakeSnapshot()
        {
            final UnsafeBuffer record = new UnsafeBuffer(new byte[Long.BYTES]);
            record.putLong(0, sum);
            return writer -> writer.write(record, 0, Long.BYTES);
        }

        @Override
        public SnapshotLoader onLoadSnapshot()
        {
            return (buffer, offset, length) -> sum = buffer.getLong(offset);
        }

        @Override
        public long stateDigest()
        {
            return sum;
        }
    }

    @ParameterizedTest
    @CsvSource({"0, false", "0, true", "3600000, false", "5, false"})
    void shouldPassWithoutQueriesAndWithTimersThatNeverEnd(final long periodMs, final boolean isAsked)
    {
        final Ticker ticker = new Ticker(periodMs * SimClock.MS, isAsked);
        assertDoesNotThrow(() -> Simulate.check(ticker, 1, Long.getLong("ukehi.sim.seeds", 6), 2000));
    }
}
