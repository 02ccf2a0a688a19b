package io.ukehi.typed;

/** The state machine version with which a table or a type of messages came. Below it, nothing is written or sent. */
final class FirstVersion
{
    private final Encoder encoder;
    private int version;

    FirstVersion(final Encoder encoder)
    {
        this.encoder = encoder;
    }

    void set(final int since)
    {
        if (since < 1)
        {
            throw new IllegalArgumentException("the version of an addition must be 1 or more, but is " + since);
        }
        if (encoder.isVersionKnown)
        {
            throw new IllegalStateException("since is called after the machine has told its version: call it in a " +
                "field initialiser or in the constructor");
        }
        version = since;
    }

    int get()
    {
        return version;
    }

    boolean isInForce()
    {
        return encoder.version >= version;
    }
}
