package io.ukehi.internal.observe;

import java.util.ArrayList;
import java.util.List;

/**
 * Passes a {@link StateSchema} from a machine that starts to the engine. It goes through the thread, because a user's
 * wrapper may replace the services, and must not switch the protection off by that.
 */
public final class SchemaOffer
{
    private static final ThreadLocal<List<StateSchema>> OF_THREAD = new ThreadLocal<>();

    private SchemaOffer()
    {
    }

    /**
     * Starts a state machine, and returns its schema. Returns null if it has none, and also if it wraps several
     * machines with schemas, because nothing tells which of them is which in another build. A typed machine counts
     * before untyped ones.
     */
    public static StateSchema takeFrom(final Runnable start)
    {
        final List<StateSchema> offered = new ArrayList<>();
        OF_THREAD.set(offered);
        try
        {
            start.run();
        }
        finally
        {
            OF_THREAD.remove();
        }
        if (offered.stream().anyMatch(StateSchema::hasRecords))
        {
            offered.removeIf(schema -> !schema.hasRecords());
        }
        return 1 == offered.size() ? offered.getFirst() : null;
    }

    /** A machine calls this at its start. It has no effect unless the engine has started that machine. */
    public static void make(final StateSchema schema)
    {
        final List<StateSchema> offered = OF_THREAD.get();
        if (null != offered)
        {
            offered.add(schema);
        }
    }
}
