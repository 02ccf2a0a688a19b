package io.ukehi.testkit;

import io.ukehi.internal.statemachine.Decider;
import io.ukehi.internal.statemachine.EngineServices;
import io.ukehi.statemachine.StateMachine;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Two instances of a state machine that take turns on one replica. Each misses the entries of the other's turn, and
 * then loads the other's snapshot over its own state, as a follower does that has fallen behind.
 */
final class TakingTurns implements InvocationHandler
{
    /** The calls that an instance needs even if it misses entries. */
    private static final Set<String> FOR_BOTH = Set.of(
        "onMemoryPlan", "stateCapacity", "maxReplyLength", "rulesVersion", "onStart", "onRulesVersion", "onStateLimit",
        "onRoleChange", "onStop");

    private StateMachine active;
    private StateMachine behind;
    /** The engine asks only one decider, which must be that of the active instance. */
    private EngineServices engine;
    private Decider deciderBehind;

    /** Replaces both instances. Returns the state machine for the replica. */
    StateMachine renew(final Supplier<? extends StateMachine> factory)
    {
        active = factory.get();
        behind = factory.get();
        return (StateMachine)Proxy.newProxyInstance(
            StateMachine.class.getClassLoader(), new Class<?>[]{StateMachine.class}, this);
    }

    /** Ends a turn, unless the state machine gives no snapshot. Returns the bytes of the snapshot. */
    long swap()
    {
        final SnapshotRecords records = SnapshotRecords.of(active);
        if (null == records)
        {
            return 0;
        }
        final StateMachine next = behind;
        records.loadInto(next);
        behind = active;
        active = next;
        if (null != deciderBehind)
        {
            final Decider nextDecider = deciderBehind;
            deciderBehind = engine.decider();
            engine.decideBy(nextDecider);
        }
        return records.length();
    }

    @Override
    public Object invoke(final Object proxy, final Method method, final Object[] args) throws Throwable
    {
        try
        {
            if (FOR_BOTH.contains(method.getName()))
            {
                method.invoke(behind, args);
                if ("onStart".equals(method.getName()) && args[0] instanceof final EngineServices services)
                {
                    engine = services;
                    deciderBehind = services.decider();
                }
            }
            return method.invoke(active, args);
        }
        catch (final InvocationTargetException ex)
        {
            throw ex.getCause();
        }
    }
}
