package io.ukehi.internal.cli.trial;

import java.io.IOException;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/**
 * The faults of a chaos run, one at a time, so that a majority is always up: it kills and restarts a member, pauses it,
 * or cuts its links in one or both directions. Most faults hit the leader. A step of {@link ChaosSecurity} counts as a
 * fault too.
 */
public final class ChaosFaults
{
    /** Kinds, as named on the command line. */
    public enum Kind
    {
        KILL, PAUSE, PARTITION, SECURITY
    }

    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int MIN_CALM_MS = 700;

    private final TrialCluster cluster;
    private final ChaosNetwork network;
    private final ChaosSecurity security;
    private final Kind[] kinds;
    private final IntSupplier leaderId;
    private final Random random;
    private final int[] counts = new int[Kind.values().length];
    private Kind current;
    private int victim;
    private long nextNs;

    public ChaosFaults(
        final TrialCluster cluster,
        final ChaosNetwork network,
        final ChaosSecurity security,
        final Set<Kind> kinds,
        final IntSupplier leaderId,
        final long seed)
    {
        this.cluster = cluster;
        this.network = network;
        this.security = security;
        this.kinds = kinds.toArray(Kind[]::new);
        this.leaderId = leaderId;
        this.random = new Random(seed);
    }

    public int count(final Kind kind)
    {
        return counts[kind.ordinal()];
    }

    public void begin(final long nowNs)
    {
        nextNs = nowNs + (MIN_CALM_MS + random.nextInt(1000)) * MS;
    }

    /** Begins or ends a fault if that is due. Returns a description, or null if it did nothing. */
    public String doWork(final long nowNs) throws IOException
    {
        if (0 == kinds.length || nowNs - nextNs < 0)
        {
            return null;
        }
        if (null != current)
        {
            nextNs = nowNs + (MIN_CALM_MS + random.nextInt(1500)) * MS;
            return end();
        }
        final Kind kind = kinds[random.nextInt(kinds.length)];
        counts[kind.ordinal()]++;
        if (Kind.SECURITY == kind)
        {
            final String step = security.step();
            nextNs = System.nanoTime() + MIN_CALM_MS * MS;
            return step;
        }
        current = kind;
        final int leader = leaderId.getAsInt();
        victim = leader > 0 && random.nextInt(3) > 0 ? leader : 1 + random.nextInt(cluster.size);
        nextNs = nowNs + strike() * MS;
        return current.name().toLowerCase(Locale.ROOT) + " of member " + victim +
            (victim == leader ? ", the leader" : "");
    }

    /** Begins the fault; returns how long it lasts in milliseconds. */
    private int strike() throws IOException
    {
        switch (current)
        {
            case KILL:
                cluster.kill(victim);
                return 200 + random.nextInt(1500);

            case PAUSE:
                cluster.pause(victim);
                // From less than an election timeout to more than ten.
                return random.nextBoolean() ? 100 + random.nextInt(400) : 1000 + random.nextInt(2500);

            default:
                final int direction = random.nextInt(3);
                for (int id = 1; id <= cluster.size; id++)
                {
                    if (id != victim && direction != 1)
                    {
                        network.cut(victim, id);
                    }
                    if (id != victim && direction != 2)
                    {
                        network.cut(id, victim);
                    }
                }
                return 500 + random.nextInt(2500);
        }
    }

    /** Ends the present fault, if there is one. Returns a description. */
    public String end() throws IOException
    {
        if (null == current)
        {
            return null;
        }
        final Kind ended = current;
        current = null;
        switch (ended)
        {
            case KILL:
                cluster.start(victim);
                return "member " + victim + " is started again";

            case PAUSE:
                cluster.resume(victim);
                return "member " + victim + " continues";

            default:
                network.heal();
                return "all links work again";
        }
    }
}
