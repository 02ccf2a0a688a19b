package io.ukehi.internal.client.link;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.settings.LimitCauses;

import java.lang.invoke.MethodHandles;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Lets other packages use the parts of a {@code ClientContext} and an {@code AsyncClient} that are no API. Their
 * package uses this one, so the two classes are type parameters here. {@code ClientContext} sets the one instance when
 * it is initialized.
 *
 * @param <C> the class {@code ClientContext}.
 * @param <A> the class {@code AsyncClient}.
 */
public abstract class ClientAccess<C, A>
{
    private static final AtomicReference<ClientAccess<?, ?>> INSTANCE = new AtomicReference<>();

    private final Class<C> contextClass;
    private final Class<A> clientClass;

    protected ClientAccess(final Class<C> contextClass, final Class<A> clientClass)
    {
        this.contextClass = contextClass;
        this.clientClass = clientClass;
    }

    public static void set(final ClientAccess<?, ?> access)
    {
        Invariant.check(INSTANCE.compareAndSet(null, access), "the access to clients is set once");
    }

    @SuppressWarnings("unchecked")
    public static <C, A> ClientAccess<C, A> of(final Class<C> contextClass, final Class<A> clientClass)
    {
        try
        {
            MethodHandles.lookup().ensureInitialized(contextClass);
        }
        catch (final IllegalAccessException ex)
        {
            throw new IllegalArgumentException(ex);
        }
        final ClientAccess<?, ?> access = INSTANCE.get();
        Invariant.check(contextClass == access.contextClass && clientClass == access.clientClass,
            "the access to clients is asked for with their classes");
        return (ClientAccess<C, A>)access;
    }

    public abstract LinkSettings linkSettings(C context);

    /** Gives a context another network than Aeron's. */
    public abstract void ports(C context, ClientPort.Factory ports);

    /** Whether the program has given a context an idle strategy. */
    public abstract boolean hasIdleStrategy(C context);

    public abstract C copy(C context);

    /** Makes a context that of a member's own client, with the endpoints of {@link ClientEndpoint#ownFirst}. */
    public abstract void joinMember(C context, String endpoints);

    /**
     * Keeps a member's own client in that member's cluster.
     *
     * @param identity tells any thread the identity that the member sends to its clients.
     */
    public abstract void bindToMember(C context, LongSupplier identity);

    /** Closes a client whose media driver has stopped. Its calls end with the cause. Does not wait. */
    public abstract void abort(A client, Throwable cause);

    /** Begins to close a client, and returns what tells whether it has ended. */
    public abstract BooleanSupplier beginClose(A client);

    /** What sets the cluster's limits, as far as an {@code AsyncClient} or a {@code UkehiClient} knows. */
    public abstract LimitCauses limitCauses(AutoCloseable client);

    /** The latest session of a {@code UkehiClient}, also after its end. */
    public abstract long lastSessionId(AutoCloseable client);

    /** What the last poll of a {@code UkehiClient} has told {@link ClientPort#onHeld}. */
    public abstract long heldNs(AutoCloseable client);

    /** The {@code ProxyCalls} of a {@code UkehiClient}. This package can name neither class. */
    public abstract <P> P proxyCalls(AutoCloseable client, Class<P> proxyClass);
}
