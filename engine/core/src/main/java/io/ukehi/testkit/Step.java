package io.ukehi.testkit;

import java.util.function.Consumer;

/** A step of a test, which the drills repeat on their own members. */
interface Step
{
    /** Returns the reply if the step is a command, and otherwise null. */
    byte[] runOn(MemberInMemory<?> member);

    static Step withoutReply(final Consumer<MemberInMemory<?>> action)
    {
        return member ->
        {
            action.accept(member);
            return null;
        };
    }
}
