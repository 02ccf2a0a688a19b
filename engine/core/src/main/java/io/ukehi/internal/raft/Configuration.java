package io.ukehi.internal.raft;

import io.ukehi.internal.legacy.LogRules;
import io.ukehi.internal.protocol.EntryType;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The members of the group and their roles: the payload of an entry of type {@link EntryType#CONFIGURATION}. An
 * immutable value.
 * <p>
 * <b>Voters</b> elect leaders and make up quorums. A <b>joint</b> configuration (thesis 4.3) has two sets of them, the
 * old and the new one, and every decision needs a majority of each. <b>Learners</b> get the log and do not vote. Each
 * member has an <b>endpoint</b>, which Raft does not interpret, and the <b>id of its log</b>, chosen at random when its
 * data directory was created. A member that returns with another log has lost what it had acknowledged, and must not
 * vote as before. A log id of 0 is unknown; the leader adds it later. The first leader chooses a random <b>identity</b>
 * for the cluster, which never changes. The <b>state limit</b> is the greatest state that the members have agreed to
 * hold. The <b>timer limit</b> and the <b>reply limit</b> do the same for what the engine keeps beside that state,
 * and the <b>key limit</b> and <b>key retention</b> for the table of request keys. The <b>protocol</b> names the
 * {@link LogRules} of the entries after it.
 */
public final class Configuration
{
    /** Most voters of a set. */
    public static final int MAX_VOTERS = 7;

    /** Most learners. */
    public static final int MAX_LEARNERS = 16;

    /** Longest endpoint, in characters. */
    public static final int MAX_ENDPOINT_LENGTH = 255;

    /** For a node that knows no members yet, and waits until a leader adds it. */
    public static final Configuration NONE =
        new Configuration(new int[0], new int[0], new int[0], Map.of(), Cluster.NONE);

    /** Value of {@link #stateLimit()} if there is no limit. */
    public static final long NO_STATE_LIMIT = Long.MAX_VALUE;

    /** Value of {@link #timerLimit()} if the members have agreed on none. */
    public static final int NO_TIMER_LIMIT = Integer.MAX_VALUE;

    /** Value of {@link #replyLimit()} if the members have agreed on none. */
    public static final long NO_REPLY_LIMIT = Long.MAX_VALUE;

    /** Log id that is not known yet. */
    public static final long NO_LOG = 0;

    private final int[] oldVoters;
    private final int[] voters;
    private final int[] learners;
    private final int[] members;
    private final Details[] details;
    private final Cluster cluster;
    private final LogRules logRules;

    /** What all members have in common. */
    record Cluster(
        long identity, long stateLimit, Versions versions, int timerLimit, long replyLimit, KeyTerms keys)
    {
        static final Cluster NONE =
            new Cluster(0, NO_STATE_LIMIT, Versions.NONE, NO_TIMER_LIMIT, NO_REPLY_LIMIT, KeyTerms.NONE);
    }

    /** The versions of the log's rules and of the state machine. */
    record Versions(int protocol, int rules, boolean isRulesHeld)
    {
        static final Versions NONE = new Versions(LogRules.UNNAMED, 0, false);
    }

    /** What is known of a member beside its part. */
    record Details(String endpoint, long logId, boolean isDemoted)
    {
        static final Details NONE = new Details("", NO_LOG, false);

        Details withEndpoint(final String newEndpoint)
        {
            return new Details(newEndpoint, logId, isDemoted);
        }

        Details withLogId(final long newLogId)
        {
            return new Details(endpoint, newLogId, isDemoted);
        }

        Details demoted(final boolean isSo)
        {
            return new Details(endpoint, logId, isSo);
        }
    }

    Configuration(
        final int[] oldVoters,
        final int[] voters,
        final int[] learners,
        final Map<Integer, Details> details,
        final Cluster cluster)
    {
        this.cluster = cluster;
        this.logRules = LogRules.of(cluster.versions.protocol, NO_REPLY_LIMIT != cluster.replyLimit);
        this.oldVoters = oldVoters;
        this.voters = voters;
        this.learners = learners;
        final TreeMap<Integer, Details> all = new TreeMap<>();
        for (final int[] set : new int[][]{oldVoters, voters, learners})
        {
            for (final int id : set)
            {
                all.put(id, details.getOrDefault(id, Details.NONE));
            }
        }
        this.members = all.keySet().stream().mapToInt(Integer::intValue).toArray();
        this.details = all.values().toArray(new Details[0]);
    }

    /**
     * A configuration that is not joint.
     *
     * @param voters    1 to {@link #MAX_VOTERS} member ids, 1 or greater, in any order.
     * @param learners  ids of others, at most {@link #MAX_LEARNERS}.
     * @param endpoints by member id; a missing one is empty.
     * @throws IllegalArgumentException saying what is wrong.
     */
    public static Configuration of(final int[] voters, final int[] learners, final Map<Integer, String> endpoints)
    {
        final Map<Integer, Details> details = new TreeMap<>();
        endpoints.forEach((id, endpoint) -> details.put(id, Details.NONE.withEndpoint(endpoint)));
        return NONE.checked(voters, learners, details);
    }

    private Configuration checked(final int[] voters, final int[] learners, final Map<Integer, Details> details)
    {
        final int[] sortedVoters = sorted(voters);
        final int[] sortedLearners = sorted(learners);
        final String fault = fault(new int[0], sortedVoters, sortedLearners);
        if (null != fault)
        {
            throw new IllegalArgumentException(fault);
        }
        for (final Details of : details.values())
        {
            if (of.endpoint.length() > MAX_ENDPOINT_LENGTH || !isPrintable(of.endpoint))
            {
                throw new IllegalArgumentException("an endpoint is at most " + MAX_ENDPOINT_LENGTH +
                    " printable ASCII characters: '" + of.endpoint + "'");
            }
        }
        return new Configuration(new int[0], sortedVoters, sortedLearners, details, cluster);
    }

    /** A configuration of voters alone, without endpoints. */
    public static Configuration ofVoters(final int... ids)
    {
        return of(ids, new int[0], Map.of());
    }

    static boolean isPrintable(final String text)
    {
        return text.chars().allMatch(c -> c >= ' ' && c <= '~');
    }

    private static int[] sorted(final int[] ids)
    {
        final int[] sorted = ids.clone();
        Arrays.sort(sorted);
        return sorted;
    }

    static String fault(final int[] oldVoters, final int[] voters, final int[] learners)
    {
        if (voters.length < 1 || voters.length > MAX_VOTERS || oldVoters.length > MAX_VOTERS)
        {
            return "there must be 1 to " + MAX_VOTERS + " voters, not " + voters.length;
        }
        if (learners.length > MAX_LEARNERS)
        {
            return "there must be at most " + MAX_LEARNERS + " learners, not " + learners.length;
        }
        if (!isRising(oldVoters) || !isRising(voters) || !isRising(learners))
        {
            return "member ids must be unique, and greater than 0";
        }
        for (final int learner : learners)
        {
            if (contains(voters, learner))
            {
                return "member " + learner + " cannot be a voter and a learner";
            }
        }
        return null;
    }

    private static boolean isRising(final int[] ids)
    {
        int last = 0;
        for (final int id : ids)
        {
            if (id <= last)
            {
                return false;
            }
            last = id;
        }
        return true;
    }

    /** The joint configuration between this one and a target (thesis 4.3). Neither of them is joint. */
    public Configuration joinedWith(final Configuration target)
    {
        final Map<Integer, Details> all = details();
        target.details().forEach((id, of) ->
            // A voter that becomes a learner still votes in the joint configuration, with the same log.
            all.put(id, isVoter(id) && !target.isVoter(id) ? of.withLogId(logId(id)) : of));
        return new Configuration(voters, target.voters, target.learners, all, cluster);
    }

    /** The same voters, and as learners all other members of a target. */
    public Configuration withLearnersOf(final Configuration target)
    {
        final Map<Integer, Details> all = details();
        target.details().forEach((id, of) ->
            all.put(id, isMember(id) ? all.get(id).withEndpoint(of.endpoint) : of.demoted(false)));
        final int[] more = all.keySet().stream().mapToInt(Integer::intValue)
            .filter(id -> !contains(voters, id) && (contains(learners, id) || target.isMember(id))).toArray();
        return checked(voters, more, all);
    }

    /** A copy with another voter, which may be a learner now. */
    public Configuration plusVoter(final int id, final String endpoint)
    {
        return checked(plus(voters, id), minus(learners, id), with(id, of(id).withEndpoint(endpoint).demoted(false)));
    }

    /**
     * A copy with another learner, which may be a voter now. Its log id is forgotten, so it may return with another
     * log.
     */
    public Configuration plusLearner(final int id, final String endpoint)
    {
        final long logId = contains(voters, id) ? NO_LOG : logId(id);
        return checked(minus(voters, id), plus(learners, id), with(id, new Details(endpoint, logId, false)));
    }

    /** A copy in which a voter is a learner until it returns. */
    public Configuration demoted(final int id)
    {
        return checked(minus(voters, id), plus(learners, id), with(id, of(id).demoted(true)));
    }

    /** A copy without a member. */
    public Configuration minus(final int id)
    {
        return checked(minus(voters, id), minus(learners, id), details());
    }

    /** A copy in which a new member replaces another one, in the same role. */
    public Configuration replace(final int oldId, final int id, final String endpoint)
    {
        final int[] otherVoters = minus(minus(voters, oldId), id);
        final int[] otherLearners = minus(minus(learners, oldId), id);
        final Map<Integer, Details> all = with(id, of(id).withEndpoint(endpoint).demoted(false));
        return contains(voters, oldId) ?
            checked(plus(otherVoters, id), otherLearners, all) :
            checked(otherVoters, plus(otherLearners, id), all);
    }

    private Details of(final int id)
    {
        final int position = Arrays.binarySearch(members, id);
        return position < 0 ? Details.NONE : details[position];
    }

    private Map<Integer, Details> details()
    {
        final Map<Integer, Details> map = new TreeMap<>();
        for (int i = 0; i < members.length; i++)
        {
            map.put(members[i], details[i]);
        }
        return map;
    }

    private Map<Integer, Details> with(final int id, final Details of)
    {
        final Map<Integer, Details> map = details();
        map.put(id, of);
        return map;
    }

    private static int[] plus(final int[] ids, final int id)
    {
        return IntStream.concat(Arrays.stream(minus(ids, id)), IntStream.of(id)).toArray();
    }

    private static int[] minus(final int[] ids, final int id)
    {
        return Arrays.stream(ids).filter(other -> other != id).toArray();
    }

    /**
     * The target of a joint configuration; any other configuration itself. The log id of a voter that becomes a learner
     * is forgotten.
     */
    public Configuration settled()
    {
        if (!isJoint())
        {
            return this;
        }
        final Map<Integer, Details> all = details();
        for (final int id : learners)
        {
            if (contains(oldVoters, id) && !isDemoted(id))
            {
                all.put(id, of(id).withLogId(NO_LOG));
            }
        }
        return new Configuration(new int[0], voters, learners, all, cluster);
    }

    /** Whether two sets of voters have to agree. */
    public boolean isJoint()
    {
        return oldVoters.length > 0;
    }

    /** Ids of the voters, of the new ones if it is joint; rising. Not to be stored into. */
    public int[] voters()
    {
        return voters;
    }

    /** Ids of the old voters of a joint configuration, rising; empty otherwise. Not to be stored into. */
    public int[] oldVoters()
    {
        return oldVoters;
    }

    /**
     * Ids of the learners, and of voters that a joint configuration turns into learners; rising. Not to be stored into.
     */
    public int[] learners()
    {
        return learners;
    }

    /** Ids of all members, rising. Not to be stored into. */
    public int[] members()
    {
        return members;
    }

    /** Whether a member votes, in either set. */
    public boolean isVoter(final int id)
    {
        return contains(voters, id) || contains(oldVoters, id);
    }

    /** Whether a node is a member. */
    public boolean isMember(final int id)
    {
        return contains(members, id);
    }

    /** Endpoint of a member; empty if it has none, or the id is no member's. */
    public String endpoint(final int id)
    {
        return of(id).endpoint;
    }

    /** Id of a member's log; {@link #NO_LOG} if it is not known, or the id is no member's. */
    public long logId(final int id)
    {
        return of(id).logId;
    }

    /** Whether a member is a learner only until it returns. */
    public boolean isDemoted(final int id)
    {
        return of(id).isDemoted;
    }

    /** Identity of the cluster; 0 until a leader has chosen one, and in a log that release 0.1.0 has written. */
    public long identity()
    {
        return cluster.identity;
    }

    /** Bytes of state that the members have agreed to hold at most; {@link #NO_STATE_LIMIT} if there is no limit. */
    public long stateLimit()
    {
        return cluster.stateLimit;
    }

    /** Pending timers that the members have agreed to hold at most, 1 or more; or {@link #NO_TIMER_LIMIT}. */
    public int timerLimit()
    {
        return cluster.timerLimit;
    }

    /** Bytes of replies that all sessions together may keep, 1 or more; or {@link #NO_REPLY_LIMIT}. */
    public long replyLimit()
    {
        return cluster.replyLimit;
    }

    /** How many bytes of request keys the members keep, and for how long. */
    public KeyTerms keys()
    {
        return cluster.keys;
    }

    /** The state machine version that is in force. */
    public int rulesVersion()
    {
        return cluster.versions.rules;
    }

    /** Whether an operator holds the state machine version, so that no leader raises it by itself. */
    public boolean isRulesHeld()
    {
        return cluster.versions.isRulesHeld;
    }

    /** The rules by which the entries after this configuration apply. */
    public LogRules logRules()
    {
        return logRules;
    }

    /** The number that names those rules. */
    public int protocol()
    {
        return cluster.versions.protocol;
    }

    /** The same members, of a cluster that has an identity. */
    public Configuration withIdentity(final long newIdentity)
    {
        return withCluster(
            new Cluster(newIdentity, stateLimit(), cluster.versions, timerLimit(), replyLimit(), keys()));
    }

    /** The same members, with another limit; only of a cluster that has an identity. */
    public Configuration withStateLimit(final long newStateLimit)
    {
        return newStateLimit == stateLimit() ? this : withCluster(
            new Cluster(identity(), newStateLimit, cluster.versions, timerLimit(), replyLimit(), keys()));
    }

    /** The same members, with another state machine version. */
    public Configuration withRulesVersion(final int newRulesVersion)
    {
        return newRulesVersion == rulesVersion() ? this :
            withVersions(new Versions(protocol(), newRulesVersion, isRulesHeld()));
    }

    /** The same members, with or without the operator's hold; only if they name a protocol. */
    public Configuration withRulesHeld(final boolean isHeld)
    {
        return withVersions(new Versions(protocol(), rulesVersion(), isHeld));
    }

    /** The same members, with a protocol that is {@linkplain LogRules#isKnown known}. */
    public Configuration withProtocol(final int newProtocol)
    {
        return newProtocol == protocol() ? this :
            withVersions(new Versions(newProtocol, rulesVersion(), isRulesHeld()));
    }

    private Configuration withVersions(final Versions versions)
    {
        return withCluster(new Cluster(identity(), stateLimit(), versions, timerLimit(), replyLimit(), keys()));
    }

    /** The same members, with other limits of timers and kept replies. */
    public Configuration withHeapLimits(final int newTimerLimit, final long newReplyLimit)
    {
        return newTimerLimit == timerLimit() && newReplyLimit == replyLimit() ? this : withCluster(
            new Cluster(identity(), stateLimit(), cluster.versions, newTimerLimit, newReplyLimit, keys()));
    }

    /** The same members, with other terms for request keys. */
    public Configuration withKeys(final KeyTerms newKeys)
    {
        return newKeys == keys() ? this : withCluster(
            new Cluster(identity(), stateLimit(), cluster.versions, timerLimit(), replyLimit(), newKeys));
    }

    /**
     * The same members, with the versions, the hold and the limits under which another cluster has left its state. The
     * new cluster applies commands before its leader has heard all members, and needs limits meanwhile.
     */
    public Configuration succeeding(final Configuration earlier)
    {
        return withVersions(earlier.cluster.versions).withHeapLimits(earlier.timerLimit(), earlier.replyLimit())
            .withKeys(earlier.keys()).withStateLimit(earlier.stateLimit());
    }

    /** The same members, with the identity, limits and versions of another configuration. */
    public Configuration withClusterOf(final Configuration other)
    {
        return withCluster(other.cluster);
    }

    private Configuration withCluster(final Cluster newCluster)
    {
        // A leader asks for this at each introduction of a member, and nearly always nothing has changed.
        return newCluster.equals(cluster) ?
            this : new Configuration(oldVoters, voters, learners, details(), newCluster);
    }

    /** The same members, with another configuration's log ids of its non-voters. */
    public Configuration withLogIdsOfLearners(final Configuration other)
    {
        final Map<Integer, Details> all = details();
        for (final int id : other.learners)
        {
            if (!other.isVoter(id) && isMember(id) && NO_LOG == logId(id))
            {
                all.put(id, of(id).withLogId(other.logId(id)));
            }
        }
        return new Configuration(oldVoters, voters, learners, all, cluster);
    }

    /** The same members, with the log id of one. */
    public Configuration withLogId(final int id, final long logId)
    {
        return new Configuration(oldVoters, voters, learners, with(id, of(id).withLogId(logId)), cluster);
    }

    private static boolean contains(final int[] sorted, final int id)
    {
        return Arrays.binarySearch(sorted, id) >= 0;
    }

    /** Length of its encoding in bytes. */
    public int encodedLength()
    {
        return toBytes().length;
    }

    /**
     * Writes it as the payload of an entry.
     *
     * @return {@link #encodedLength()}.
     */
    public int encode(final MutableDirectBuffer buffer, final int offset)
    {
        final byte[] bytes = toBytes();
        buffer.putBytes(offset, bytes);
        return bytes.length;
    }

    /** Reads the result of {@link #encode}; returns null for any other bytes. */
    public static Configuration decode(final DirectBuffer buffer, final int offset, final int length)
    {
        return ConfigurationFormat.decode(new UnsafeBuffer(buffer, offset, length));
    }

    /** The encoding, as the manifest of a snapshot holds it. */
    public byte[] toBytes()
    {
        return ConfigurationFormat.encode(this);
    }

    /** Reads the result of {@link #toBytes}; returns null for any other bytes. */
    public static Configuration decode(final byte[] bytes)
    {
        return decode(new UnsafeBuffer(bytes), 0, bytes.length);
    }

    @Override
    public boolean equals(final Object other)
    {
        return other instanceof final Configuration that && cluster.equals(that.cluster) &&
            Arrays.equals(oldVoters, that.oldVoters) &&
            Arrays.equals(voters, that.voters) && Arrays.equals(learners, that.learners) &&
            Arrays.equals(details, that.details);
    }

    @Override
    public int hashCode()
    {
        return 31 * (31 * Arrays.hashCode(oldVoters) + Arrays.hashCode(voters)) + Arrays.hashCode(learners);
    }

    @Override
    public String toString()
    {
        return (isJoint() ? Arrays.toString(oldVoters) + " and " : "") + Arrays.toString(voters) +
            (learners.length > 0 ? ", learners " + Arrays.toString(learners) : "");
    }
}
