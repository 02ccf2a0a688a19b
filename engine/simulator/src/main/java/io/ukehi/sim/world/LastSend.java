package io.ukehi.sim.world;

/** Ends a process while it hands a message to the network. */
final class LastSend
{
    /** The process is gone. */
    static final class Death extends RuntimeException
    {
        private static final long serialVersionUID = 1L;

        Death()
        {
            super("the process is gone", null, false, false);
        }
    }

    private static final int NEVER = -1;

    private int sendsUntilDeath = NEVER;

    void plan(final int sends)
    {
        sendsUntilDeath = sends;
    }

    void forget()
    {
        sendsUntilDeath = NEVER;
    }

    void beforeSend()
    {
        if (sendsUntilDeath > NEVER && 0 == sendsUntilDeath--)
        {
            throw new Death();
        }
    }
}
