package io.ukehi.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ukehi.kv.KvCodec;
import io.ukehi.kv.KvReplyDecoder;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.kv.KvStatus;
import io.ukehi.kv.KvTransaction;
import io.ukehi.kv.Watches;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The key-value store, which gets a transaction on watched keys together with some commands. The transaction follows
 * from the entry, and leaves the clients' keys alone. A value is the time at which its key expires, or 0. This checks
 * what the store does and publishes.
 */
final class StoreUser extends WrappedMachine implements Services
{
    static final String PREFIX = "#";

    private static final int KEYS = 4;

    /** The rules of simulated programs are not those of the store, which has transactions from version 1 on. */
    private record Header(
        long index, long term, long fencingToken, long clusterTimeNs, long sessionId, long correlationId,
        int rulesVersion) implements CommandHeader
    {
    }

    private static final class Answer implements Reply
    {
        private final ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
        private int length;

        @Override
        public MutableDirectBuffer buffer(final int capacity)
        {
            return bytes;
        }

        @Override
        public void length(final int newLength)
        {
            length = newLength;
        }

        @Override
        public int length()
        {
            return length;
        }
    }

    private final Subscribers subscribers;
    private final long longestTtlNs;
    private final ExpandableArrayBuffer command = new ExpandableArrayBuffer();
    private final Answer answer = new Answer();
    private final KvReplyDecoder decoder = new KvReplyDecoder();
    /** Key and value of each change; only the key if it was removed. */
    private final List<String> published = new ArrayList<>();
    private long index;

    StoreUser(final Subscribers subscribers, final long longestTtlNs)
    {
        super(new KvStateMachine());
        this.subscribers = subscribers;
        this.longestTtlNs = longestTtlNs;
    }

    @Override
    public void onStart(final Services newServices)
    {
        services = newServices;
        machine.onStart(this);
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        index = header.index();
        machine.onCommand(header, buffer, offset, length, reply);
        final SimRandom random = new SimRandom(SimRandom.mix(index) ^ header.clusterTimeNs());
        if (0 == random.nextInt(8))
        {
            commit(new Header(index, header.term(), header.fencingToken(), header.clusterTimeNs(), 0, 0, 1), random);
        }
    }

    private void commit(final Header header, final SimRandom random)
    {
        machine.onCommand(header, command, 0, KvCodec.encodeWatch(command, 0), answer);
        final Map<String, Long> state = state();
        final List<String> changes = new ArrayList<>();
        final boolean holds = !state.containsKey(PREFIX + 0);
        final KvTransaction transaction = new KvTransaction().ifAbsent(PREFIX + 0);
        for (int i = 0; i < 2 * KEYS; i++)
        {
            if (KEYS == i)
            {
                transaction.otherwise();
            }
            final String key = PREFIX + i % KEYS;
            final int kind = random.nextInt(5);
            final long ttlNs = 1 + random.nextLong(longestTtlNs);
            final long value = 0 == kind ? header.clusterTimeNs() + ttlNs : 0;
            switch (kind)
            {
                case 0 -> transaction.put(key, Long.toString(value), ttlNs);
                case 1 -> transaction.put(key, "0");
                case 2 -> transaction.delete(key);
                default -> transaction.get(key);
            }
            final boolean isDone = holds == i < KEYS;
            if (isDone && kind < 2)
            {
                state.put(key, value);
                changes.add(key + value);
            }
            else if (isDone && 2 == kind && null != state.remove(key))
            {
                changes.add(key);
            }
        }
        published.clear();
        machine.onCommand(header, command, 0, transaction.encode(command, 0), answer);
        Violation.check(state.equals(state()) && changes.equals(published.stream().sorted().toList()),
            "a transaction makes and publishes all changes of one side", 0, index);
    }

    @Override
    public void onTimer(final CommandHeader header, final long timerId)
    {
        index = header.index();
        final Map<String, Long> state = state();
        final long firstNs = state.values().stream().filter(ns -> ns > 0).min(Long::compare).orElse(Long.MAX_VALUE);
        published.clear();
        machine.onTimer(header, timerId);
        Violation.check(firstNs <= header.clusterTimeNs() && 1 == published.size() &&
            Long.valueOf(firstNs).equals(state.remove(published.getFirst())) && state.equals(state()),
            "keys expire in their turn, not early, and with a message", 0, index);
    }

    private Map<String, Long> state()
    {
        final Map<String, Long> state = new HashMap<>();
        for (int i = 0; i < KEYS; i++)
        {
            final UnsafeBuffer key = new UnsafeBuffer((PREFIX + i).getBytes(UTF_8));
            machine.onQuery(index, command, 0, KvCodec.encodeGet(command, 0, key, 0, key.capacity()), answer);
            decoder.wrap(answer.buffer(0), 0, answer.length());
            if (KvStatus.OK == decoder.status())
            {
                state.put(PREFIX + i, decoder.buffer().parseLongAscii(decoder.valueOffset(), decoder.valueLength()));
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
        subscribers.onSent(false, topic, number, change);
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
