package io.ukehi.internal.statemachine;

import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.statemachine.StateMachine;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Finds the state machines within wrappers, and tells what their classes show. It calls none of their methods. */
public final class MachineLayers
{
    private static final List<String> OF_UKEHI =
        List.of("io.ukehi.table.TableMachine", "io.ukehi.kv.KvStateMachine", "io.ukehi.bridge.ServiceBridge");
    /** An accessor would become part of the API, and could clash with a method of a released subclass. */
    private static final VarHandle DELEGATE;

    static
    {
        try
        {
            DELEGATE = MethodHandles.privateLookupIn(ForwardingStateMachine.class, MethodHandles.lookup())
                .findVarHandle(ForwardingStateMachine.class, "delegate", StateMachine.class);
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new ExceptionInInitializerError(ex);
        }
    }

    private MachineLayers()
    {
    }

    /** Returns a state machine and those that it wraps as a {@link ForwardingStateMachine}, the outermost first. */
    public static List<StateMachine> of(final StateMachine outermost)
    {
        return Stream.iterate(outermost, Objects::nonNull, machine ->
            machine instanceof final ForwardingStateMachine wrapper ? (StateMachine)DELEGATE.get(wrapper) : null)
            .toList();
    }

    /** Returns the class that implements a method of {@link StateMachine} without parameters. */
    public static Class<?> implementerOf(final StateMachine machine, final String methodName)
    {
        try
        {
            return machine.getClass().getMethod(methodName).getDeclaringClass();
        }
        catch (final NoSuchMethodException ex)
        {
            throw new IllegalArgumentException("a state machine has no method " + methodName, ex);
        }
    }

    /** Whether the machine is one of Ukehi's own, which all have state. They lie in modules that build on this one. */
    static boolean isOfUkehi(final StateMachine machine)
    {
        return OF_UKEHI.contains(implementerOf(machine, "stateDigest").getName());
    }

    static boolean hasOwnDigest(final StateMachine machine)
    {
        return !implementerOf(machine, "stateDigest").isAssignableFrom(ForwardingStateMachine.class);
    }

    /** Whether the object has a field that is no constant. The machine within a wrapper does not count. */
    static boolean canHoldState(final StateMachine machine)
    {
        return Stream.<Class<?>>iterate(
            machine.getClass(), type -> !type.isAssignableFrom(ForwardingStateMachine.class), Class::getSuperclass)
            .flatMap(type -> Stream.of(type.getDeclaredFields()))
            .anyMatch(field -> !Modifier.isStatic(field.getModifiers()) && !isConstant(field));
    }

    private static boolean isConstant(final Field field)
    {
        final Class<?> type = field.getType();
        return Modifier.isFinal(field.getModifiers()) && (type.isPrimitive() || type.isEnum() || String.class == type);
    }
}
