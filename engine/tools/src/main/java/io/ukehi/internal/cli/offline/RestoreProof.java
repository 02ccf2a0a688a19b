package io.ukehi.internal.cli.offline;

import io.ukehi.internal.archive.Recording;
import io.ukehi.internal.cli.common.Output;
import io.ukehi.internal.observe.StateObserver;
import io.ukehi.internal.observe.StateView;
import io.ukehi.internal.replay.Replayer;
import io.ukehi.internal.statemachine.ForwardingServices;
import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.StateMachine;

/**
 * Does with a user's state machine what the restored members will do at their first start: it loads the snapshot,
 * applies the entries, and compares with the recorded checks.
 */
final class RestoreProof implements AutoCloseable
{
    /** Decodes the machine's commands, once it has run. */
    StateView view = StateView.NONE;

    private final Replayer replayer;

    RestoreProof(final Recording.Start start, final StateMachine machine)
    {
        replayer = new Replayer(start, new ForwardingStateMachine(machine)
        {
            @Override
            public void onStart(final Services services)
            {
                super.onStart(new Viewer(services));
            }
        }, () -> {});
    }

    /** Returns what was shown, for the operator. Throws as a replay does. */
    String run(final long toIndex)
    {
        replayer.start();
        replayer.applyTo(toIndex);
        final long checkedIndex = replayer.checks().passedIndex();
        return "this build reaches entry " + toIndex + ", with the state digest " + Output.hex(replayer.stateDigest()) +
            (0 == checkedIndex ? ". No check lies on the way" :
            ". Its state is the recorded one up to entry " + checkedIndex);
    }

    @Override
    public void close()
    {
        replayer.close();
    }

    private final class Viewer extends ForwardingServices implements StateObserver
    {
        Viewer(final Services engine)
        {
            super(engine);
        }

        @Override
        public void onStart(final StateView ofMachine)
        {
            view = ofMachine;
        }

        @Override
        public boolean isWatching()
        {
            return false;
        }

        @Override
        public void onRow(final int table, final byte[] key, final byte[] value)
        {
        }

        @Override
        public void onRefused(final String reason)
        {
        }
    }
}
