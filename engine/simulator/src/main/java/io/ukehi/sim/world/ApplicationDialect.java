package io.ukehi.sim.world;

import io.ukehi.check.History;
import io.ukehi.sim.SimApplication;
import io.ukehi.sim.SimRandom;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The state machine of a {@link SimApplication}. The simulator cannot read its replies; it compares their bytes. */
final class ApplicationDialect implements Dialect
{
    private static final int VALUE_BITS = 48;

    private final SimApplication application;
    private final long seed;
    private final boolean hasQueries;

    ApplicationDialect(final SimApplication application, final long seed)
    {
        this.application = application;
        this.seed = SimRandom.mix(seed);
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[SimApplication.MAX_LENGTH]);
        this.hasQueries = SimApplication.NO_QUERIES != application.encodeQuery(new SimRandom(seed), buffer, 0);
    }

    @Override
    public StateMachine newStateMachine()
    {
        return application.newStateMachine();
    }

    @Override
    public int maxCommandLength()
    {
        return SimApplication.MAX_LENGTH;
    }

    @Override
    public int encodeCommand(final History history, final int op, final MutableDirectBuffer buffer, final int offset)
    {
        return checked(application.encodeCommand(new SimRandom(seed + op), buffer, offset));
    }

    @Override
    public boolean hasQueries()
    {
        return hasQueries;
    }

    @Override
    public int encodeQuery(final int read, final int key, final MutableDirectBuffer buffer)
    {
        return checked(application.encodeQuery(new SimRandom(~seed + read), buffer, 0));
    }

    private static int checked(final int length)
    {
        if (length < 0 || length > SimApplication.MAX_LENGTH)
        {
            throw new IllegalArgumentException(
                "the application wrote " + length + " bytes: 0 to " + SimApplication.MAX_LENGTH + " are possible");
        }
        return length;
    }

    @Override
    public long read(final int nodeId, final DirectBuffer reply, final int offset, final int length)
    {
        long digest = length;
        for (int i = 0; i < length; i++)
        {
            digest = SimRandom.mix(digest * 31 + reply.getByte(offset + i));
        }
        return digest >>> Long.SIZE - VALUE_BITS << 8;
    }

    @Override
    public boolean isKeyValue()
    {
        return false;
    }
}
