package io.ukehi.internal.client;

import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Lets other packages use internal parts of a {@code ClientContext} and an {@code AsyncClient}, which are no API. Each
 * field is set when its class is initialised, so before a caller can have an object of it.
 */
public final class ContextAccess
{
    public static volatile Function<Object, LinkSettings> linkSettings;

    /** Gives a context another network than Aeron's. */
    public static volatile BiConsumer<Object, ClientPort.Factory> ports;
    /** Whether the program has given a context an idle strategy. */
    public static volatile Predicate<Object> hasIdleStrategy;
    /** Begins to close an {@code AsyncClient}, and returns what tells whether it has ended. */
    public static volatile Function<Object, BooleanSupplier> beginClose;
    public static volatile UnaryOperator<Object> copy;

    /** Makes a context that of a member's own client, with the endpoints of {@link ClientEndpoint#ownFirst}. */
    public static volatile BiConsumer<Object, String> joinMember;

    private ContextAccess()
    {
    }
}
