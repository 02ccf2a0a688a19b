package io.ukehi.internal.client;

import java.util.function.Function;

/**
 * Lets other packages get the {@link LinkSettings} of a {@code ClientContext}. A public method cannot do so, because
 * the API names no internal type.
 */
public final class ContextAccess
{
    /** Set when the class of the context is initialised, so before a caller can have a context. */
    public static volatile Function<Object, LinkSettings> linkSettings;

    private ContextAccess()
    {
    }
}
