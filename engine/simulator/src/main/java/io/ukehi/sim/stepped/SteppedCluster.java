package io.ukehi.sim.stepped;

import io.ukehi.internal.cli.offline.TermClock;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.Violation;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.environment.Simulation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.agrona.collections.Long2LongHashMap;

/**
 * The base of the small simulations. Time passes in equal steps, and each {@link SteppedMember} has one cycle in each.
 * This class has the clock, the network and the story of the run. It also checks the two rules of Raft on which all
 * others rest: a term has one leader, and a committed entry is the same everywhere.
 */
public abstract class SteppedCluster<M extends SteppedMember> implements Simulation
{
    private static final int MAX_DELAY_STEPS = 63;
    private static final int ORDER_INTERVAL_STEPS = 8;

    public final List<M> members = new ArrayList<>();
    final long seed;
    public final SimRandom random;
    public final long stepNs;
    public long startNs;
    public int steps = 1;
    /** The identity that the first leader gives the cluster. */
    public long identity = 1;
    /** With 0, a message reaches the members that come later in a step within that step. */
    protected int delaySteps;
    public double lossRate;
    public double lateRate;
    /** Whether the network neither loses nor delays messages, except at a partition. */
    public boolean isCalm = true;
    /** One side of a partition: a bit for each member, by its id. */
    public long side;
    /** What an operator asks of each leader now and then; null for nothing. */
    private Consumer<Raft> order;
    private final Long2LongHashMap leadersByTerm = new Long2LongHashMap(0);
    private final Long2LongHashMap committedCrcs = new Long2LongHashMap(Long.MIN_VALUE);
    private final StringBuilder story = new StringBuilder();
    private Violation failure;
    private long digest;

    /** @param label tells the random numbers of this simulation from those of the seed's other ones. */
    protected SteppedCluster(final long seed, final long label, final long stepNs)
    {
        this.seed = seed;
        this.random = new SimRandom(seed).split(label);
        this.stepNs = stepNs;
    }

    protected abstract void play() throws IOException;

    /** The settings of this run, for a failure. */
    protected abstract String settings();

    /** Called when all members have had their cycle. */
    protected void afterStep()
    {
    }

    @Override
    public void run()
    {
        try
        {
            play();
        }
        catch (final IOException | RuntimeException | AssertionError thrown)
        {
            members.forEach(member -> say(member.toString()));
            // The engine wraps what the state machine throws.
            throw fail(thrown instanceof Violation violation ? violation :
                thrown.getCause() instanceof Violation cause ? cause : new Violation(thrown.toString(), thrown));
        }
        finally
        {
            members.forEach(SteppedMember::stopReplica);
        }
    }

    /** The archiver may catch what its directory throws, so the cluster keeps the violation. */
    public final void check(final boolean holds, final String rule, final Object detail)
    {
        if (!holds)
        {
            throw fail(new Violation(rule + ": " + detail));
        }
    }

    /** Ends all members. Those that follow belong to another cluster, whose terms and entries are its own. */
    protected void beginCluster(final long newIdentity)
    {
        members.forEach(SteppedMember::stopReplica);
        members.clear();
        leadersByTerm.clear();
        committedCrcs.clear();
        identity = newIdentity;
    }

    protected final void step()
    {
        steps++;
        for (int i = 0; i < members.size(); i++)
        {
            members.get(i).step();
        }
        afterStep();
        if (null != failure)
        {
            throw failure;
        }
    }

    public final void pass(final long count)
    {
        for (long i = 0; i < count; i++)
        {
            step();
        }
    }

    protected final void await(final BooleanSupplier isSo, final long maxSteps, final String what)
    {
        for (long i = 0; !isSo.getAsBoolean(); i++)
        {
            if (i >= maxSteps)
            {
                throw new Violation("liveness: " + what);
            }
            step();
        }
    }

    /** Repeats a request to each leader until it has committed a configuration that fulfils it. */
    public final void order(
        final Consumer<Raft> request, final Predicate<Configuration> isDone, final long maxSteps, final String what)
    {
        order = raft ->
        {
            if (!raft.isReconfiguring() && !isDone.test(raft.configuration()))
            {
                request.accept(raft);
            }
        };
        await(() -> null != settledMembers() && isDone.test(settledMembers()), maxSteps, what);
        order = null;
    }

    /** The members, if a leader has committed them and is not changing them; otherwise null. */
    public final Configuration settledMembers()
    {
        final Raft raft = null == leader() ? null : leader().replica.raft();
        return null == raft || raft.isReconfiguring() || raft.configurationIndex() > raft.commitIndex() ||
            leader().replica.log().termAt(raft.commitIndex()) != raft.term() ? null : raft.configuration();
    }

    /** A leader has read its messages. */
    final void onLeading(final Raft raft)
    {
        if (null != order && 0 == steps % ORDER_INTERVAL_STEPS)
        {
            order.accept(raft);
        }
    }

    /** The member that leads the highest term; null if none leads. */
    public final M leader()
    {
        M leader = null;
        for (final M member : members)
        {
            if (member.isLeader() && (null == leader || member.replica.raft().term() > leader.replica.raft().term()))
            {
                leader = member;
            }
        }
        return leader;
    }

    /** A message arrives soon, or late, or both, or never. */
    final void send(final int fromId, final int toId, final byte[] message)
    {
        digest = SimRandom.mix(digest ^ steps) + (message.length * 31L + fromId) * 31 + toId;
        for (final M to : members)
        {
            if (toId == to.id && (side >> fromId & 1) == (side >> toId & 1))
            {
                if (isCalm || !random.chance(lossRate))
                {
                    to.post(message, steps + delaySteps);
                }
                if (!isCalm && random.chance(lateRate))
                {
                    to.post(message, steps + random.between(2, random.between(2, MAX_DELAY_STEPS)));
                }
            }
        }
    }

    final void onElected(final int id, final long term)
    {
        Rule.check(0 == leadersByTerm.put(term, id), "Election Safety", id, term);
    }

    /** @param crc of the entry, which also covers the entries before it. */
    final void onCommitted(final int id, final long index, final int crc)
    {
        digest = SimRandom.mix(digest ^ steps) + crc;
        final long known = committedCrcs.put(index, crc);
        Rule.check(Long.MIN_VALUE == known || crc == known, "State Machine Safety", id, index);
    }

    /** Ends the run after this step, also if the engine catches the violation. Returns the first one of the run. */
    public final Violation fail(final Violation violation)
    {
        failure = null == failure ? violation : failure;
        return failure;
    }

    public final long timeNs()
    {
        return startNs + steps * stepNs;
    }

    /** What the members' wall clocks show. */
    protected long wallNs()
    {
        return timeNs();
    }

    /** The clock of an operator's procedure. The cluster goes on while that waits. */
    protected final TermClock termClock()
    {
        return new TermClock(() -> wallNs() / SimClock.MS, ms -> pass(1), this::say);
    }

    public final void say(final String text)
    {
        story.append("\n  ").append(steps * stepNs / SimClock.MS).append(" ms: ").append(text);
    }

    @Override
    public final String describe()
    {
        return "seed " + seed + ", " + settings() + story;
    }

    @Override
    public final long digest()
    {
        return digest;
    }
}
