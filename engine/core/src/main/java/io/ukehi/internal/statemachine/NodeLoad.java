package io.ukehi.internal.statemachine;

import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.StateMachine;

/**
 * Tells a state machine whether a real node asks it to load a snapshot. The test kit and the simulator cannot start a
 * new process. The answer goes through the thread, because a user's wrapper may replace the services.
 */
public final class NodeLoad
{
    private static final ThreadLocal<Boolean> IS_OF_NODE = ThreadLocal.withInitial(() -> false);

    private NodeLoad()
    {
    }

    static SnapshotLoader begin(final StateMachine machine, final boolean isNode)
    {
        IS_OF_NODE.set(isNode);
        try
        {
            return machine.onLoadSnapshot();
        }
        finally
        {
            IS_OF_NODE.remove();
        }
    }

    /** Whether a real node makes the present call of {@link StateMachine#onLoadSnapshot()}. */
    public static boolean isOfNode()
    {
        return IS_OF_NODE.get();
    }
}
