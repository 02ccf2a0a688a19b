package io.ukehi.benchmarks;

import io.ukehi.fencing.FencingTokenState;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Threads;
import org.openjdk.jmh.annotations.Warmup;

/** Measures issuing a fencing token: on one thread, as a node does, and with two threads that contend. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class TokenBenchmark
{
    private FencingTokenState tokens;
    private long term;

    /** A term has a limited number of tokens. A new term keeps a long run from using them up. */
    @Setup(Level.Iteration)
    public void begin()
    {
        tokens = new FencingTokenState();
        term++;
        tokens.beginTerm(term);
    }

    @Benchmark
    @Threads(1)
    public long issue()
    {
        return tokens.issue();
    }

    @Benchmark
    @Threads(2)
    public long issueContended()
    {
        return tokens.issue();
    }
}
