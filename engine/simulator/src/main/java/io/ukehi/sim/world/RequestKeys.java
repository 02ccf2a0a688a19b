package io.ukehi.sim.world;

import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.KeyTerms;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.statemachine.Keys;
import io.ukehi.once.RequestKey;
import io.ukehi.sim.FaultKind;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.RunningMember;
import io.ukehi.sim.environment.SimClock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Gives the members their terms for request keys, and knows what has happened to each key. It compares that with the
 * answers to clients and with the members' tables. {@code Restores} checks owners and lost entries.
 * <p>
 * A client does not learn at which entry it got its answer. So this class demands a key only if no member can have
 * forgotten it by now, under the shortest retention that any member may want. The customer's own clock decides that,
 * however cluster time has leapt. For a key that was used again after its retention, cluster time decides.
 */
final class RequestKeys
{
    /** A customer's request. */
    static final class Request
    {
        final RequestKey key;
        final byte[] command;
        /** By the clients' wall clock. */
        final long firstSentNs;

        /** When the customer made it, in simulated time. */
        private final long madeNs;
        private final List<Call> applied = new ArrayList<>();
        /** No member had the key before this cluster time. */
        private long sinceNs = NEVER;
        /** What became of the key within the retention after that; null while nobody knows. */
        private ReplyCode fate;
        /** How old the key was when a client first settled it. */
        private long settledAgeNs = NEVER;
        private boolean isSettledWithoutTime;

        private Request(final RequestKey key, final byte[] command, final long firstSentNs, final long madeNs)
        {
            this.madeNs = madeNs;
            this.key = key;
            this.command = command;
            this.firstSentNs = firstSentNs;
        }
    }

    private static final long NEVER = Long.MAX_VALUE;
    private static final long LONG_RETENTION_NS = 60_000 * SimClock.MS;

    private final SimWorld world;
    private final SimRandom random;
    private final List<Request> requests = new ArrayList<>();
    /** No member wants less. */
    private final KeyTerms least;
    /** By a member's id: what it wants now, and the most that it has ever wanted. */
    private final KeyTerms[] wanted;
    private final KeyTerms[] most;

    /** Of the latest entry that any member has applied. */
    private long appliedNs;
    private long checkedIndex;
    private Configuration agreed = Configuration.NONE;

    RequestKeys(final SimWorld world, final SimRandom random)
    {
        this.world = world;
        this.random = random;
        least = new KeyTerms(
            random.between(200, random.nextBoolean() ? 2_000 : 40_000), 0 == random.nextInt(4) ?
            LONG_RETENTION_NS : random.between(100 * SimClock.MS, 2_000 * SimClock.MS));
        wanted = new KeyTerms[world.settings().size + 1];
        most = new KeyTerms[wanted.length];
        Arrays.fill(most, least);
    }

    /** The terms with which a member starts. */
    KeyTerms termsOf(final int id)
    {
        if (world.hasKeys() && (null == wanted[id] || 0 == random.nextInt(4)))
        {
            wanted[id] = new KeyTerms(
                random.between(least.limit(), 2 * least.limit()),
                random.between(least.retentionNs(), least.retentionNs() * 3 / 2));
            most[id] = new KeyTerms(
                Math.max(most[id].limit(), wanted[id].limit()),
                Math.max(most[id].retentionNs(), wanted[id].retentionNs()));
        }
        return world.hasKeys() ? wanted[id] : least;
    }

    boolean isRetentionShort()
    {
        return least.retentionNs() < LONG_RETENTION_NS;
    }

    /** The key of the next {@link #newRequest}. */
    RequestKey nextKey()
    {
        return RequestKey.of("key-" + requests.size() + "x".repeat(requests.size() % 8));
    }

    Request newRequest(final byte[] command)
    {
        requests.add(new Request(nextKey(), command, world.users().epochNs(), world.timeNs()));
        return requests.getLast();
    }

    /** Mostly a recent one; null if there is none. */
    Request anyRequest(final SimRandom ofUser)
    {
        final int count = requests.size();
        return 0 == count ? null :
            requests.get(count - 1 - ofUser.nextInt(0 == ofUser.nextInt(3) ? count : Math.min(count, 4)));
    }

    /** A member has applied the entries up to a cluster time. */
    void onTime(final long clusterTimeNs)
    {
        appliedNs = Math.max(appliedNs, clusterTimeNs);
    }

    /** A member has taken a step. */
    void check(final SimNode node)
    {
        final Replica replica = node.replica();
        onTime(replica.appliedClusterTimeNs());
        final long index = replica.appliedIndex();
        final Configuration now = world.members().agreedAt(index);
        Rule.check(replica.snapshotLoadedPercent() >= 0 || now.keys().equals(replica.keys().terms()),
            "a member uses the terms for keys that the log has", node.id(), index);
        if (index > checkedIndex)
        {
            for (final int id : now.voters())
            {
                // An operator may add a member that does not exist. A learner has no say in the terms.
                Rule.check(id >= most.length || !agreed.isVoter(id) && Configuration.NONE != agreed ||
                    now.keys().limit() <= Math.max(agreed.keys().limit(), most[id].limit()) &&
                    isWithin(now.keys().retentionNs(), agreed.keys().retentionNs(), most[id].retentionNs()),
                    "new terms for keys ask no voter for more than it has offered", id, index);
            }
            checkedIndex = index;
            agreed = now;
        }
    }

    private static boolean isWithin(final long value, final long before, final long offered)
    {
        return value == before || value <= offered;
    }

    /** A member's state machine gets a command with a key, as the first of all. */
    void onApplied(final RunningMember node, final Call call)
    {
        final Request request = call.request;
        final Keys table = node.replica().keys();
        onTime(call.clusterTimeNs);
        Rule.check(table.usedBytes() < table.terms().limit() - table.terms().limit() / 16,
            "a full table refuses a new key before the state machine sees its command", node.id(), call.index);
        Rule.check(request.applied.isEmpty() || !isKept(request, request.applied.getLast().clusterTimeNs),
            "within the retention, one command of a key is applied", node.id(), call.index);
        request.applied.add(call);
        request.sinceNs = Math.min(request.sinceNs, call.clusterTimeNs);
        Rule.check(keepsFate(request, ReplyCode.COMMITTED),
            "within the retention, no command of a settled key is applied", node.id(), call.index);
    }

    /** A client is about to settle a key. */
    void onSettling(final Request request, final boolean hasTime)
    {
        request.sinceNs = Math.min(request.sinceNs, appliedNs);
        request.settledAgeNs = Math.min(request.settledAgeNs, world.users().epochNs() - request.firstSentNs);
        request.isSettledWithoutTime |= !hasTime;
    }

    /** @param call a command, or without bytes a request to settle. */
    void onAnswer(
        final User user, final Call call, final ReplyCode code, final long index, final long token, final byte[] reply)
    {
        final Request request = call.request;
        final Call before = request.applied.reversed().stream()
            .filter(other -> other.index <= call.beganIndex).findFirst().orElse(null);
        if (null != before && isKept(request, before.clusterTimeNs))
        {
            user.check(repeats(call, before) ?
                ReplyCode.REPEATED == code && before.index == index : ReplyCode.REJECTED_KEY_REUSED == code,
                "within the retention, a repetition gets the first reply, and other bytes are refused");
        }
        switch (code)
        {
            case REPEATED -> user.check(request.applied.stream()
                .anyMatch(other -> repeats(call, other) && other.hasResult(index, token, reply)),
                "a repetition gets the reply of a command with its key and its bytes");
            case REJECTED_KEY_REUSED ->
            {
                world.hit(FaultKind.KEY_REUSED);
                user.check(request.applied.stream().anyMatch(other -> !repeats(call, other)),
                    "a key is called reused only if other bytes were applied");
            }
            case REJECTED_KEY_BARRED, REJECTED_KEY_FORGOTTEN ->
            {
                user.check(NEVER != request.settledAgeNs, "only a request to settle bars a key");
                user.check(keepsFate(request, code), "within the retention, a key is settled in one way");
                user.check(ReplyCode.REJECTED_KEY_FORGOTTEN == code || null == before || mayBeMissed(request, before),
                    "a key that was applied and forgotten is not called never applied");
            }
            default -> user.check(ReplyCode.COMMITTED == code || ReplyCode.REJECTED_KEYS_FULL == code,
                "a command with a key ends with a code for keys");
        }
    }

    private static boolean repeats(final Call call, final Call applied)
    {
        return null == call.command || Arrays.equals(call.command, applied.command);
    }

    /** Whether every member must still have a key that it got at a cluster time or later. Clocks drift by 3 %. */
    private boolean isKept(final Request request, final long sinceNs)
    {
        return (world.timeNs() - request.madeNs) * 21 / 20 <= least.retentionNs() ||
            appliedNs - sinceNs <= least.retentionNs();
    }

    private boolean keepsFate(final Request request, final ReplyCode fate)
    {
        request.fate = null == request.fate ? fate : request.fate;
        // The cluster may answer Forgotten to a caller that gives no time, and NeverApplied to the others.
        final boolean isToldLess =
            request.isSettledWithoutTime && ReplyCode.COMMITTED != fate && ReplyCode.COMMITTED != request.fate;
        return fate == request.fate || isToldLess || !isKept(request, request.sinceNs);
    }

    /** The cluster can tell the age of a key unless its time is behind the client's clock and the request is slow. */
    private boolean mayBeMissed(final Request request, final Call applied)
    {
        final long lateNs = applied.clusterTimeNs + least.retentionNs() / 4;
        return request.firstSentNs > lateNs && appliedNs - request.settledAgeNs > lateNs;
    }
}
