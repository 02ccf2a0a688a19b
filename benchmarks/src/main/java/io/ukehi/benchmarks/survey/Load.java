package io.ukehi.benchmarks.survey;

import io.ukehi.benchmarks.cluster.ClosedLoop;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A closed loop through one interface. It throws if an answer is wrong, or does not come. */
abstract class Load extends ClosedLoop implements AutoCloseable
{
    static final long PATIENCE_S = 20;

    final Inputs inputs;
    /** Of each input. */
    int length;

    private final UnsafeBuffer answer = new UnsafeBuffer();
    private long silentSinceNs;
    private long silentCount = -1;

    Load(final Inputs inputs)
    {
        this.inputs = inputs;
    }

    /** Is called before each row, while nothing is in flight. */
    void prepare(final int inputLength)
    {
        length = inputLength;
    }

    /** Is called after each row, for the checks that the answers do not allow. */
    void verify()
    {
    }

    /** Checks the answers that have come, and adds them to {@link #endedCount}. Idles if there are none. */
    abstract void receive();

    @Override
    protected final void poll()
    {
        final long before = endedCount;
        receive();
        require(endedCount <= sentCount, "an answer has come twice");
        if (before == endedCount)
        {
            final long nowNs = nanoTime();
            silentSinceNs = silentCount == endedCount ? silentSinceNs : nowNs;
            silentCount = endedCount;
            require(nowNs - silentSinceNs < TimeUnit.SECONDS.toNanos(PATIENCE_S), "an answer is missing");
        }
    }

    long nanoTime()
    {
        return System.nanoTime();
    }

    /** Where the next input begins in {@link Inputs#text}. */
    final int offset()
    {
        return inputs.offset(sentCount);
    }

    final byte[] next()
    {
        return inputs.bytes(sentCount, length);
    }

    final void check(final long number, final DirectBuffer buffer, final int offset, final int answerLength)
    {
        inputs.check(number, length, buffer, offset, answerLength);
    }

    /** Only for the load's thread. */
    final void check(final long number, final byte[] bytes)
    {
        answer.wrap(bytes);
        check(number, answer, 0, bytes.length);
    }

    static void require(final boolean holds, final String problem)
    {
        if (!holds)
        {
            throw new IllegalStateException(problem);
        }
    }

    /** Throws unless an operation has ended as it should. */
    static void expect(final Object wanted, final Object outcome)
    {
        if (!wanted.equals(outcome))
        {
            throw new IllegalStateException("an operation has ended with " + outcome + " instead of " + wanted);
        }
    }

    @Override
    public void close()
    {
    }
}
