package io.ukehi.sim.environment;

import io.ukehi.sim.SimRandom;
import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;

/** Lets the seed decide when a snapshot's loader is ready, because the loader's own answer may depend on a thread. */
public final class SlowLoading extends ForwardingStateMachine
{
    private final SimRandom random;

    public SlowLoading(final StateMachine machine, final long seed)
    {
        super(machine);
        random = new SimRandom(seed);
    }

    @Override
    public SnapshotLoader onLoadSnapshot()
    {
        final SnapshotLoader loader = super.onLoadSnapshot();
        return new SnapshotLoader()
        {
            @Override
            public boolean isReady()
            {
                return 0 != random.nextInt(16);
            }

            @Override
            public void onRecord(final DirectBuffer buffer, final int offset, final int length)
            {
                loader.onRecord(buffer, offset, length);
            }

            @Override
            public void onEnd()
            {
                loader.onEnd();
            }
        };
    }
}
