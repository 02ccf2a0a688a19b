package io.ukehi.internal.client;

import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Lets other packages use internal settings of a {@code ClientContext}. A public method cannot do so, because the API
 * names no internal type. The fields are set when the class of the context is initialised, so before a caller can have
 * a context.
 */
public final class ContextAccess
{
    public static volatile Function<Object, LinkSettings> linkSettings;

    /** Gives a context another network than Aeron's. */
    public static volatile BiConsumer<Object, ClientPort.Factory> ports;

    private ContextAccess()
    {
    }
}
