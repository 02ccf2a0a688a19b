package io.ukehi.sim.world;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ukehi.internal.mirror.PlainReply;
import io.ukehi.internal.observe.StateTime;
import io.ukehi.kv.KvReplyDecoder;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.kv.KvStatus;
import io.ukehi.kv.Watches;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.WrappedMachine;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SessionEnd;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.UnsafeBuffer;

/** The key-value store. This checks what transactions and expiry do to the watched keys, and what is published. */
final class CheckedStore extends WrappedMachine implements Services, StateTime
{
    /** A query at which the state machine throws. */
    static final byte[] FAULTY_QUERY = "faulty query".getBytes(UTF_8);

    /** The state machine versions of simulated programs are not those of the store. */
    private record Header(
        long index, long term, long fencingToken, long clusterTimeNs, long sessionId, long correlationId,
        int rulesVersion) implements CommandHeader
    {
    }

    /** Members send their capacities. The default depends on the JVM's heap, and a seed's trace must not. */
    private static final long CAPACITY = 1L << 30;
    private static final int VERSION_BEFORE_WHOLE_LEASES = 2;

    private final SimWorld world;
    private final ExpandableArrayBuffer command = new ExpandableArrayBuffer();
    private final PlainReply answer = new PlainReply();
    private final KvReplyDecoder decoder = new KvReplyDecoder();
    /** Key and value of each change; only the key if it was removed. */
    private final List<String> published = new ArrayList<>();
    private long index;
    /** Whether a query is to show the expired keys too. */
    private boolean isLooking;

    CheckedStore(final SimWorld world)
    {
        super(new KvStateMachine(CAPACITY));
        this.world = world;
    }

    @Override
    public void onStart(final Services newServices)
    {
        services = newServices;
        machine.onStart(this);
        machine.onRulesVersion(version());
    }

    @Override
    public void onRulesVersion(final int ofProgram)
    {
    }

    /** Whether locks outlive their sessions. In some clusters an operator holds the version before that. */
    static boolean hasWholeLeases(final SimWorld world)
    {
        return 0 != world.seed() % 3;
    }

    private int version()
    {
        return hasWholeLeases(world) ? machine.rulesVersion() : VERSION_BEFORE_WHOLE_LEASES;
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        index = header.index();
        final WatchedTransaction transaction = header.sessionId() > 0 ? world.calls().of(header).transaction : null;
        final Map<String, Long> state = null == transaction ? null : state();
        final boolean isWatched = services.lastPublished(Watches.TOPIC) > 0;
        published.clear();
        machine.onCommand(new Header(index, header.term(), header.fencingToken(), header.clusterTimeNs(),
            header.sessionId(), header.correlationId(), version()), buffer, offset, length, reply);
        if (null != transaction)
        {
            final List<String> changes = new ArrayList<>(removeExpired(state, header.clusterTimeNs()));
            changes.addAll(transaction.applyTo(state, header.clusterTimeNs()));
            Collections.sort(changes);
            Rule.check(state.equals(state()) &&
                (isWatched ? changes : List.of()).equals(published.stream().sorted().toList()),
                "a transaction makes and publishes all changes of one side", 0, index);
        }
    }

    /** A transaction names all watched keys, so it removes those whose timer is late. Returns them. */
    private List<String> removeExpired(final Map<String, Long> state, final long timeNs)
    {
        final List<String> expired = state.keySet().stream().filter(key -> hasWholeLeases(world) &&
            key.startsWith(WatchedTransaction.PREFIX) && state.get(key) > 0 && state.get(key) <= timeNs).toList();
        expired.forEach(state::remove);
        return expired;
    }

    @Override
    public long stateTimeNs()
    {
        return isLooking ? 0 : ((StateTime)services).stateTimeNs();
    }

    @Override
    public boolean onQuery(
        final long atIndex, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        if (FAULTY_QUERY.length == length && Arrays.equals(FAULTY_QUERY, Calls.bytes(buffer, offset, length)))
        {
            reply.put(FAULTY_QUERY);
            LangUtil.rethrowUnchecked(new User.Planned());
        }
        return machine.onQuery(atIndex, buffer, offset, length, reply);
    }

    /** The store publishes that it has freed the session's locks. */
    @Override
    public void onSessionClosed(final long sessionId, final long clusterTimeNs, final SessionEnd reason)
    {
        final long appliedIndex = world.nodeEvents().acting().replica().appliedIndex();
        index = SessionEnd.CLOSED_BY_STATE_MACHINE == reason ? appliedIndex : appliedIndex + 1;
        if (SessionEnd.CLOSED_BY_CLIENT == reason)
        {
            world.users().onClosedByClient(sessionId);
        }
        machine.onSessionClosed(sessionId, clusterTimeNs, reason);
    }

    @Override
    public void onTimer(final CommandHeader header, final long timerId)
    {
        index = header.index();
        final Map<String, Long> state = state();
        final long firstNs = state.values().stream().filter(ns -> ns > 0).min(Long::compare).orElse(Long.MAX_VALUE);
        published.clear();
        machine.onTimer(header, timerId);
        final Map<String, Long> after = state();
        final List<String> gone = state.keySet().stream().filter(key -> !after.containsKey(key)).toList();
        Rule.check(firstNs <= header.clusterTimeNs() && 1 == gone.size() &&
            firstNs == state.remove(gone.getFirst()) && state.equals(after) &&
            published.equals(services.lastPublished(Watches.TOPIC) > 0 ? gone : List.of()),
            "keys expire in their turn, not early, and with a message", 0, index);
    }

    /** When the lock and each watched key expire; 0 for one that does not. */
    private Map<String, Long> state()
    {
        final Map<String, Long> state = new HashMap<>();
        for (int i = 0; i <= WatchedTransaction.KEYS; i++)
        {
            final String name = i < WatchedTransaction.KEYS ? WatchedTransaction.PREFIX + i : LockHolder.NAME;
            final UnsafeBuffer key = new UnsafeBuffer(name.getBytes(UTF_8));
            final int length = Watches.encodeExpiry(command, key);
            isLooking = true;
            machine.onQuery(index, command, 0, length, answer);
            isLooking = false;
            decoder.wrap(answer.buffer(0), 0, answer.length());
            if (KvStatus.OK == decoder.status())
            {
                final long expiryNs = decoder.buffer().getLong(decoder.valueOffset(), LITTLE_ENDIAN);
                state.put(name, expiryNs);
            }
        }
        return state;
    }

    @Override
    public long publish(final long topic, final DirectBuffer buffer, final int offset, final int length)
    {
        // Nobody watches the clients' keys, whose long values would only make snapshots slow.
        final int kept = Math.min(length, Subscribers.MAX_LENGTH);
        final long number = services.publish(topic, buffer, offset, kept);
        final Subscribers.Message change =
            Subscribers.Message.of(index, buffer, offset + Watches.KEY_OFFSET, kept - Watches.KEY_OFFSET);
        world.subscribers().onSent(false, topic, number, change);
        published.add(change.text());
        return number;
    }

    @Override
    public long push(final long sessionId, final DirectBuffer buffer, final int offset, final int length)
    {
        return services.push(sessionId, buffer, offset, length);
    }

    @Override
    public long lastPublished(final long topic)
    {
        return services.lastPublished(topic);
    }

    @Override
    public boolean schedule(final long timerId, final long deadlineNs)
    {
        return services.schedule(timerId, deadlineNs);
    }

    @Override
    public boolean cancel(final long timerId)
    {
        return services.cancel(timerId);
    }
}
