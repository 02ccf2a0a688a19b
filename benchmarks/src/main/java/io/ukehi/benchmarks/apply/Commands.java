package io.ukehi.benchmarks.apply;

import io.ukehi.statemachine.StateMachine;
import java.util.UUID;
import java.util.function.Supplier;
import org.agrona.MutableDirectBuffer;

/** A state machine, and a sequence of commands for it that is the same in each run. */
public record Commands(Supplier<StateMachine> machines, Writer writer)
{
    /** Writes the commands. The first ones make the workload's rows. */
    @FunctionalInterface
    public interface Writer
    {
        /** Writes the command that follows so many others, and returns its length. */
        int encode(long number, MutableDirectBuffer buffer, int offset);
    }

    /** A number that looks random, and depends only on the argument. */
    static long mix(final long number)
    {
        final long product = (number + 1) * 0x9E3779B97F4A7C15L;
        final long mixed = (product ^ product >>> 32) * 0xBF58476D1CE4E5B9L;
        return mixed ^ mixed >>> 29;
    }

    /** The request key of a command, as a client that uses UUIDs has it. */
    public static String keyOf(final long number)
    {
        return new UUID(mix(number), mix(~number)).toString();
    }

    /** One of so many rows, at random. A command that needs two rows asks for the sides 0 and 1. */
    public static int rowOf(final long number, final int side, final int rows)
    {
        return (int)((mix(2 * number + side) >>> 1) % rows);
    }
}
