package io.ukehi.benchmarks.survey;

import io.ukehi.benchmarks.cluster.ClosedLoop;
import java.util.List;

/** The size of a load: so many operations in flight, each with so many bytes. */
record Shape(int inFlight, int length)
{
    static final Shape ONE = new Shape(1, 64);
    static final Shape ONE_LONG = new Shape(1, 64 << 10);
    static final List<Shape> COMMANDS = List.of(ONE, new Shape(4096, 64), new Shape(16, 64 << 10));
    /** A client may have only 256 queries in flight at a member, which refuses many long ones at once. */
    static final List<Shape> READS = List.of(ONE, new Shape(256, 64), ONE_LONG);
    /** For calls that wait. */
    static final List<Shape> SINGLE = List.of(ONE, ONE_LONG);

    /** The median latency of a lone operation, or else the inverse of the rate. */
    double timeNs(final ClosedLoop loop, final long turnMs)
    {
        return 1 == inFlight ? 1e3 * loop.p50Us(turnMs) : 1e9 / loop.rate(inFlight, turnMs);
    }

    @Override
    public String toString()
    {
        return inFlight + "x" + (0 == length % 1024 ? length / 1024 + "k" : length);
    }
}
