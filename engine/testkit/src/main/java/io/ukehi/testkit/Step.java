package io.ukehi.testkit;

import io.ukehi.internal.protocol.EntryType;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Function;

/**
 * A step of a test, which the drills repeat on their own members, and which a {@link History} stores.
 *
 * @param number  the version of a start or a restart, or the nanoseconds that pass; otherwise 0.
 * @param head    what precedes the command in its entry, or the name of a sender.
 * @param command the bytes for the state machine.
 */
record Step(Kind kind, long number, byte[] head, byte[] command)
{
    static final byte[] NONE = new byte[0];

    /** Users' files have these names, so they must never change. */
    enum Kind
    {
        START, RESTART, COMMAND, KEYED, NUMBERED, SETTLE, SENDER, CLOSE, ADVANCE, JUMP
    }

    Step(final Kind kind, final long number)
    {
        this(kind, number, NONE, NONE);
    }

    boolean isStart()
    {
        return Kind.START == kind || Kind.RESTART == kind;
    }

    /** Returns the reply, which is empty unless the step is a command. */
    byte[] runOn(final MemberInMemory<?> member)
    {
        switch (kind)
        {
            case START -> member.start((int)number);
            case RESTART -> member.restart((int)number);
            case SENDER -> member.takeName(new String(head, StandardCharsets.UTF_8));
            case CLOSE -> member.closeSession();
            case ADVANCE -> member.advanceTo(Math.addExact(member.nowNs, number));
            case JUMP -> member.jumpTo(Math.addExact(member.nowNs, number));
            case COMMAND, KEYED, NUMBERED, SETTLE ->
            {
                return sendTo(member).reply();
            }
        }
        return NONE;
    }

    MemberInMemory.Result sendTo(final MemberInMemory<?> member)
    {
        final int type = switch (kind)
        {
            case KEYED -> EntryType.KEYED_COMMAND;
            case NUMBERED -> EntryType.NUMBERED_COMMAND;
            case SETTLE -> EntryType.SETTLE;
            default -> EntryType.SESSION_COMMAND;
        };
        return member.apply(type, head, command);
    }

    String describe(final Function<byte[], String> commands)
    {
        return switch (kind)
        {
            case START -> "the start";
            case RESTART -> "a restart";
            case COMMAND, KEYED, NUMBERED -> "the command " + commands.apply(command);
            case SETTLE -> "the settling of a key";
            case SENDER -> "a new sender";
            case CLOSE -> "the end of the session";
            case ADVANCE, JUMP -> "the passing of " + Duration.ofNanos(number);
        };
    }
}
