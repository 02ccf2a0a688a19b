package io.ukehi.internal.statemachine;

import io.ukehi.internal.assertion.SuspectedMistake;
import io.ukehi.statemachine.StateMachine;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The use of a state machine object by a node, a replay or the test kit. Each of them applies its log from an empty
 * state, so an object that has served another one would count commands twice. The process therefore remembers the
 * objects that it has started, and the digest with which each began.
 * <pre>
 *   The object      Its digest differs from the first   Otherwise, if it has fields
 *   is in use       refused                             reported; all users stop once the digest differs
 *   was in use      refused                             reported, if it has no digest
 * </pre>
 * So a machine without state may be shared, and one that resets itself may be used again. Ukehi's own machines are
 * never shared. Each of the {@link MachineLayers} counts on its own, because a new wrapper may hide an old machine.
 * Any thread may make a claim.
 */
final class MachineClaim
{
    private static final String REMEDY =
        "Create a new state machine for each launch and each group, and at each call of a test's factory";

    private static final Map<Key, Uses> USES = new ConcurrentHashMap<>();
    private static final ReferenceQueue<StateMachine> COLLECTED = new ReferenceQueue<>();

    private final List<Layer> layers = new ArrayList<>();
    /** The layer whose digest the outermost one returns; null if there is none, and after the release. */
    private Layer digested;
    private boolean isAdmitted;

    /** Compares by identity, because a machine's own equals and hashCode may depend on its state. */
    private static final class Key extends WeakReference<StateMachine>
    {
        private final int hash;

        Key(final StateMachine machine)
        {
            super(machine, COLLECTED);
            hash = System.identityHashCode(machine);
        }

        @Override
        public boolean equals(final Object other)
        {
            return this == other || other instanceof final Key key && !refersTo(null) && refersTo(key.get());
        }

        @Override
        public int hashCode()
        {
            return hash;
        }
    }

    private static final class Uses
    {
        final AtomicInteger claimCount = new AtomicInteger();
        /** Leaves out the claims that may still be refused, for which the running node must not stop. */
        final AtomicInteger admittedCount = new AtomicInteger();
        /** Null before the first start. */
        volatile Long emptyDigest;
        /** Whether a user has seen another digest than that. */
        volatile boolean hasState;
        /** Whether that was so while it had several users. The last of them has a wrong state, too. */
        volatile boolean isMixed;
    }

    private record Layer(StateMachine machine, Uses uses, boolean isShared)
    {
        String name()
        {
            return "the state machine " + machine.getClass().getName();
        }

        String inUse()
        {
            return name() + " is in use by another node, so the commands of both change one state. " + REMEDY;
        }

        boolean showsState()
        {
            final Long emptyDigest = uses.emptyDigest;
            try
            {
                // This call may race with the other node, but so would every call of a node that is let in.
                return uses.hasState || MachineLayers.isOfUkehi(machine) ||
                    null != emptyDigest && emptyDigest != machine.stateDigest();
            }
            catch (final RuntimeException ex)
            {
                // The other node has changed the state under the call.
                return true;
            }
        }
    }

    /**
     * Claims a state machine.
     *
     * @throws IllegalArgumentException if it is known to have state, and is in use.
     */
    MachineClaim(final StateMachine outermost)
    {
        for (Reference<?> key = COLLECTED.poll(); null != key; key = COLLECTED.poll())
        {
            USES.remove(key);
        }
        for (final StateMachine machine : MachineLayers.of(outermost))
        {
            final Uses uses = USES.computeIfAbsent(new Key(machine), key -> new Uses());
            final Layer layer = new Layer(machine, uses, uses.claimCount.incrementAndGet() > 1);
            layers.add(layer);
            if (!layer.isShared)
            {
                uses.isMixed = false;
            }
            if (MachineLayers.hasOwnDigest(machine) && layer.isShared && layer.showsState())
            {
                release();
                throw new IllegalArgumentException(layer.inUse());
            }
        }
        layers.forEach(layer -> layer.uses.admittedCount.incrementAndGet());
        isAdmitted = true;
        digested = layers.stream().filter(layer -> MachineLayers.hasOwnDigest(layer.machine)).findFirst().orElse(null);
    }

    /**
     * Takes note of a digest of the outermost machine.
     *
     * @throws IllegalStateException if it shows that a shared machine has state after all.
     */
    void onDigest(final long digest)
    {
        final Uses uses = null == digested ? null : digested.uses;
        if (null != uses && null != uses.emptyDigest && digest != uses.emptyDigest)
        {
            if (!uses.hasState)
            {
                // A machine with tables gives a digest for each entry, and this store waits for all earlier ones.
                uses.hasState = true;
            }
            if (uses.isMixed || uses.admittedCount.get() > 1)
            {
                uses.isMixed = true;
                throw new IllegalStateException(digested.inUse());
            }
        }
    }

    /**
     * Checks that the state is empty after {@code onStart}, where the machine may have reset itself.
     *
     * @param isReplaced whether a snapshot is about to replace the state. The digest is checked after that.
     * @throws IllegalStateException if the machine still has the state of an earlier use.
     */
    void onStarted(final AppliedState state, final boolean isReplaced)
    {
        Layer doubtful = null;
        // The innermost comes first, because the wrappers only pass its digest on.
        for (final Layer layer : layers.reversed())
        {
            final Long emptyDigest = layer.uses.emptyDigest;
            final long digest = layer.isShared ? 0 : state.get("stateDigest", layer.machine::stateDigest);
            if (!layer.isShared && null == emptyDigest)
            {
                layer.uses.emptyDigest = digest;
            }
            else if (!layer.isShared && digest != emptyDigest && !isReplaced)
            {
                throw new IllegalStateException(layer.name() + " was started before, and its digest shows that it " +
                    "still has that state, so it would apply the log twice. The data directory is intact. " + REMEDY);
            }
            else if (null == doubtful && 0 == digest && MachineLayers.canHoldState(layer.machine))
            {
                doubtful = layer;
            }
        }
        if (null != doubtful)
        {
            state.services.report(new SuspectedMistake(doubtful.name() + (doubtful.isShared ?
                " is in use by another node. If it has state, the commands of both change it" :
                " was started before. Unless it has reset its state, it applies the log twice") +
                ", and its answers are wrong. No digest has shown the node whether that is so. " + REMEDY));
        }
    }

    /** Ends the use. Further calls do nothing. */
    void release()
    {
        for (final Layer layer : layers)
        {
            layer.uses.admittedCount.addAndGet(isAdmitted ? -1 : 0);
            layer.uses.claimCount.decrementAndGet();
        }
        digested = null;
        layers.clear();
    }
}
