package io.ukehi.kv;

import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.client.ClientTimeoutException;
import io.ukehi.client.CommandRejectedException;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.client.UkehiClientException;
import io.ukehi.internal.client.link.ClientAccess;
import io.ukehi.once.RequestKey;
import io.ukehi.push.Position;
import io.ukehi.raft.ReadConsistency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A client of the key-value store with typed calls that wait for their result. Writes are commands in the replicated
 * log. Reads are queries without log entries. By default ({@link #consistency(ReadConsistency)}) they see every write
 * that ended before they began.
 * <p>
 * Keys and values are bytes; those given as strings are UTF-8. All calls throw what {@link
 * UkehiClient#request(DirectBuffer, int, int, org.agrona.MutableDirectBuffer)} throws: {@link
 * io.ukehi.client.OutcomeUnknownException} if the command may have been applied, {@link
 * io.ukehi.client.CommandRejectedException} and {@link io.ukehi.client.ClientTimeoutException} if it was not. They also
 * throw {@link IllegalArgumentException} for keys and values that are too long, and {@link KvException} if the store
 * refuses a command, such as a write to a lock that is held.
 * <p>
 * Threads may share a {@code KvClient}: each call waits until the previous one has returned. During a call, other
 * threads must not use the underlying {@link UkehiClient}. The caller closes that client. To send many commands without
 * waiting, encode them with {@link KvCodec} and use {@link UkehiClient#offer} and {@link UkehiClient#poll}.
 */
public final class KvClient
{
    /** Reads while the leader commits one command. Each takes a round trip, so together they take seconds. */
    private static final int WATCH_ATTEMPTS = 10_000;

    private static final UnsafeBuffer EMPTY = new UnsafeBuffer(new byte[0]);

    private final UkehiClient client;
    private final ReplyListener others;
    private final KvGrants grants;
    private final ExpandableArrayBuffer command = new ExpandableArrayBuffer(1024);
    private final ExpandableArrayBuffer replyBuffer = new ExpandableArrayBuffer(1024);
    private final UnsafeBuffer keyBuffer = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer valueBuffer = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer otherBuffer = new UnsafeBuffer(0, 0);
    private final KvReplyDecoder reply = new KvReplyDecoder();
    private ReadConsistency consistency = ReadConsistency.LINEARIZABLE;
    private Duration readTimeout = Duration.ZERO;
    /** Whether a call waits for its reply. The client may send its command at any time until then. */
    private boolean isWaiting;
    /** During {@link #once}: the request key, and whether a command has taken it. */
    private RequestKey requestKey;
    private boolean isKeyTaken;

    /** Creates a store client on a client that has no other commands in flight during a call. */
    public KvClient(final UkehiClient client)
    {
        this(client, null);
    }

    /**
     * Creates a store client on a client that may have other commands in flight.
     *
     * @param client the client that sends the commands and queries.
     * @param others the listener for other commands that end during a call.
     */
    public KvClient(final UkehiClient client, final ReplyListener others)
    {
        this.client = client;
        this.others = others;
        this.grants = KvGrants.of(client);
    }

    /** Sets the consistency of reads; {@link ReadConsistency#LINEARIZABLE} by default. Returns this. */
    public synchronized KvClient consistency(final ReadConsistency readConsistency)
    {
        consistency = readConsistency;
        return this;
    }

    /**
     * Sets how long a read waits for an answer, in nanoseconds. 0, the default, stands for the client's message
     * timeout.
     *
     * @return this.
     */
    public synchronized KvClient readTimeoutNs(final long timeoutNs)
    {
        readTimeout = Duration.ofNanos(timeoutNs);
        return this;
    }

    /**
     * Makes one write with a request key, so that the cluster applies it once, however often and by whichever process
     * it is repeated. A repetition returns what the first write returned.
     * <pre>{@code
     * long version = store.once(RequestKey.of("order-17"), with -> with.put("orders/17", "paid"));
     * }</pre>
     *
     * @param write calls one method of this client that writes, with the same arguments at each repetition.
     * @return the result of that function.
     * @throws IllegalStateException if the function writes a second time. That write is not sent.
     * @see UkehiClient#request(RequestKey, byte[])
     */
    public synchronized <T> T once(final RequestKey key, final Function<KvClient, T> write)
    {
        if (null != requestKey)
        {
            throw new IllegalStateException("a write has one request key: do not call once within once");
        }
        requestKey = Objects.requireNonNull(key);
        isKeyTaken = false;
        try
        {
            return write.apply(this);
        }
        finally
        {
            requestKey = null;
        }
    }

    /** Sets the value of a key; returns the version written. */
    public synchronized long put(final byte[] key, final byte[] value)
    {
        wrap(key, value);
        request(KvCodec.encodePut(command(), 0, keyBuffer, 0, key.length, valueBuffer, 0, value.length));
        checkStatus(KvStatus.OK, KvStatus.OK);
        return reply.version();
    }

    /** As {@link #put(byte[], byte[])}. */
    public long put(final String key, final String value)
    {
        return put(key.getBytes(UTF_8), value.getBytes(UTF_8));
    }

    /**
     * Sets the value of a key that expires. Unless another command sets the key first, every member removes it when its
     * time to live is over, at the same index of the log.
     *
     * @param ttlNs time to live in nanoseconds of cluster time, 1 to {@link KvTransaction#MAX_TTL_NS}.
     * @return the version written.
     * @throws KvException in the same cases as {@link #commit}.
     */
    public long put(final byte[] key, final byte[] value, final long ttlNs)
    {
        return commit(new KvTransaction().put(key, value, ttlNs)).version();
    }

    /** As {@link #put(byte[], byte[], long)}. */
    public long put(final String key, final String value, final long ttlNs)
    {
        return put(key.getBytes(UTF_8), value.getBytes(UTF_8), ttlNs);
    }

    /**
     * Executes a transaction: several operations that take effect atomically if the transaction's conditions hold.
     *
     * @throws KvException if the store has no room, if an operation would change a held lock, or if the store's state
     *                     machine version has no transactions yet: {@link KvStatus#MALFORMED}. Nothing has changed.
     */
    public synchronized KvTransactionResult commit(final KvTransaction transaction)
    {
        request(transaction.encode(command(), 0));
        checkKnown("transactions and keys that expire");
        final boolean isDone = KvStatus.OK == checkStatus(KvStatus.OK, KvStatus.CAS_MISMATCH);
        final long number = reply.version();
        final List<KvEntry> entries = new ArrayList<>();
        while (reply.nextEntry())
        {
            entries.add(entry());
        }
        return new KvTransactionResult(
            isDone, isDone ? number : KvCodec.NO_VERSION, isDone ? 0 : (int)number, entries);
    }

    /** The commands of this class are well-formed, so a member that finds one malformed does not know it. */
    private void checkKnown(final String what)
    {
        if (KvStatus.MALFORMED == reply.status())
        {
            throw new KvException(KvStatus.MALFORMED, "the store's state machine version has no " + what +
                " yet: start all members, and see \"ukehi rules-version\" (" + KvStatus.name(KvStatus.MALFORMED) + ")");
        }
    }

    /**
     * As {@link #put(byte[], byte[])}, but does not throw at a lock. Needs a second round trip if there is a value
     * already.
     *
     * @return the version written, or {@link KvCodec#NO_VERSION} if there is a lock under the key.
     */
    public synchronized long putUnlessLock(final byte[] key, final byte[] value)
    {
        wrap(key, value);
        request(KvCodec.encodeCasAbsent(command(), 0, keyBuffer, 0, key.length, valueBuffer, 0, value.length));
        while (KvStatus.OK != checkStatus(KvStatus.OK, KvStatus.CAS_MISMATCH))
        {
            if (KvLocks.isLock(reply.buffer(), reply.valueOffset(), reply.valueLength()))
            {
                return KvCodec.NO_VERSION;
            }
            final long found = reply.version();
            wrap(key, value);
            request(KvCodec.NO_VERSION == found ?
                KvCodec.encodeCasAbsent(command(), 0, keyBuffer, 0, key.length, valueBuffer, 0, value.length) :
                KvCodec.encodeCasVersion(command(), 0, keyBuffer, 0, key.length, found, valueBuffer, 0, value.length));
        }
        return reply.version();
    }

    /** Returns the value of a key; null if there is none. */
    public byte[] get(final byte[] key)
    {
        final KvEntry entry = getEntry(key);
        return null == entry ? null : entry.value();
    }

    /** As {@link #get(byte[])}. */
    public String get(final String key)
    {
        final KvEntry entry = getEntry(key.getBytes(UTF_8));
        return null == entry ? null : entry.valueText();
    }

    /** Returns the value of a key with its version; null if there is none. */
    public synchronized KvEntry getEntry(final byte[] key)
    {
        keyBuffer.wrap(key);
        query(KvCodec.encodeGet(command(), 0, keyBuffer, 0, key.length));
        return KvStatus.OK == checkStatus(KvStatus.OK, KvStatus.NOT_FOUND) ?
            new KvEntry(key.clone(), value(), reply.version()) : null;
    }

    /**
     * Returns when a key expires, in nanoseconds of cluster time since the epoch. Cluster time is close to the time of
     * day.
     *
     * @return the time, or 0 if the key does not expire or has no value.
     */
    public synchronized long expiryNs(final byte[] key)
    {
        keyBuffer.wrap(key);
        query(KvCodec.encodeKeyCommand(command(), 0, KvCodec.OP_EXPIRY, keyBuffer, 0, key.length));
        return KvStatus.OK == checkStatus(KvStatus.OK, KvStatus.NOT_FOUND) ?
            reply.buffer().getLong(reply.valueOffset(), LITTLE_ENDIAN) : 0;
    }

    /** Removes a key and its value; returns whether there was one. */
    public synchronized boolean delete(final byte[] key)
    {
        keyBuffer.wrap(key);
        request(KvCodec.encodeDelete(command(), 0, keyBuffer, 0, key.length));
        return KvStatus.OK == checkStatus(KvStatus.OK, KvStatus.NOT_FOUND);
    }

    /** As {@link #delete(byte[])}. */
    public boolean delete(final String key)
    {
        return delete(key.getBytes(UTF_8));
    }

    /**
     * Sets the value of a key if its present value is the expected one.
     *
     * @param key      the key whose value is set.
     * @param expected the present value, or null for none.
     * @param value    the value to set.
     * @return whether it was set.
     */
    public synchronized boolean cas(final byte[] key, final byte[] expected, final byte[] value)
    {
        wrap(key, value);
        if (null == expected)
        {
            request(KvCodec.encodeCasAbsent(command(), 0, keyBuffer, 0, key.length, valueBuffer, 0, value.length));
        }
        else
        {
            otherBuffer.wrap(expected);
            request(KvCodec.encodeCas(command(), 0, keyBuffer, 0, key.length,
                otherBuffer, 0, expected.length, valueBuffer, 0, value.length));
        }
        return KvStatus.OK == checkStatus(KvStatus.OK, KvStatus.CAS_MISMATCH);
    }

    /** As {@link #cas(byte[], byte[], byte[])}. */
    public boolean cas(final String key, final String expected, final String value)
    {
        return cas(key.getBytes(UTF_8), null == expected ? null : expected.getBytes(UTF_8), value.getBytes(UTF_8));
    }

    /**
     * Sets the value of a key if the present one has the expected version, which {@link #put(byte[], byte[])}, {@link
     * #getEntry} or a scan has returned.
     *
     * @return whether it was set.
     */
    public synchronized boolean casVersion(final byte[] key, final long expectedVersion, final byte[] value)
    {
        wrap(key, value);
        request(KvCodec.encodeCasVersion(
            command(), 0, keyBuffer, 0, key.length, expectedVersion, valueBuffer, 0, value.length));
        return KvStatus.OK == checkStatus(KvStatus.OK, KvStatus.CAS_MISMATCH);
    }

    /**
     * Returns entries in the order of their keys, compared as unsigned bytes. A result that is too long for one reply
     * is fetched in several steps, and other clients' commands may be applied between them.
     *
     * @param from   the first key wanted, or null for no bound.
     * @param to     the first key after the range, or null for no bound.
     * @param prefix the bytes with which all keys must begin, or null for any key.
     * @param limit  the maximum number of entries, 1 or more.
     * @return a new list.
     */
    public List<KvEntry> scan(final byte[] from, final byte[] to, final byte[] prefix, final int limit)
    {
        final List<KvEntry> entries = new ArrayList<>();
        scan(from, to, prefix, limit, (entry, expiryNs) -> entries.add(entry));
        return entries;
    }

    /**
     * As {@link #scan(byte[], byte[], byte[], int)}, but also tells when each key expires.
     *
     * @param visitor gets each entry with its {@link #expiryNs}. It must not call this client.
     */
    public synchronized void scan(
        final byte[] from, final byte[] to, final byte[] prefix, final int limit,
        final ObjLongConsumer<KvEntry> visitor)
    {
        int left = limit;
        byte[] start = orEmpty(from);
        final byte[] end = orEmpty(to);
        final byte[] beginning = orEmpty(prefix);
        int flags = KvCodec.SCAN_WITH_EXPIRY;
        do
        {
            keyBuffer.wrap(start);
            otherBuffer.wrap(end);
            valueBuffer.wrap(beginning);
            final int length = KvCodec.encodeScan(command(), 0, 0, left, KvCodec.MAX_REPLY_LENGTH,
                keyBuffer, 0, start.length, otherBuffer, 0, end.length, valueBuffer, 0, beginning.length);
            command.putByte(KvCodec.FLAGS_OFFSET, (byte)flags);
            query(length);
            checkStatus(KvStatus.OK, KvStatus.OK);
            if (0 == reply.entriesLeft())
            {
                break;
            }
            left -= reply.entriesLeft();
            while (reply.nextEntry())
            {
                visitor.accept(entry(), reply.expiryNs());
            }
            start = bytes(reply.keyOffset(), reply.keyLength());
            flags |= KvCodec.SCAN_AFTER_FROM;
        }
        while (reply.isTruncated() && left > 0);
    }

    /** Returns the entries whose keys begin with a prefix, at most {@code limit} of them. */
    public List<KvEntry> scan(final String prefix, final int limit)
    {
        return scan(null, null, prefix.getBytes(UTF_8), limit);
    }

    /**
     * Returns at most {@code limit} entries from one key, inclusive, to another, exclusive. Null stands for no bound.
     */
    public List<KvEntry> scan(final String from, final String to, final int limit)
    {
        return scan(
            null == from ? null : from.getBytes(UTF_8), null == to ? null : to.getBytes(UTF_8), null, limit);
    }

    /**
     * Watches a key, or all keys that begin with a prefix: the listener receives every change that is committed from
     * now on, in order and exactly once, even if the leader changes. The {@link UkehiClient} delivers the changes while
     * it is polled, and during its calls that wait. A change of a lock counts as a change of its key.
     * <p>
     * The first watch makes the cluster keep the changes of the store from then on, within the limit
     * {@code ukehi.push.retention}. This makes each write a little slower.
     *
     * @param key          the key to watch, or the prefix. An empty prefix matches all keys.
     * @param fromRevision the revision of the first change wanted; 0 for the next change. To get all changes after a
     *                     read, pass its index ({@link UkehiClient#readIndex()}) plus 1. A revision beyond the next one
     *                     leads to {@link KvWatchListener#onOtherHistory}.
     * @return the watch. Close it when you want no more changes.
     * @throws KvException if the store's state machine version has no watches yet.
     */
    public KvWatch watch(
        final byte[] key, final boolean isPrefix, final long fromRevision, final KvWatchListener listener)
    {
        return watch(key, isPrefix, Position.ofIndex(fromRevision), listener);
    }

    /** As {@link #watch(byte[], boolean, long, KvWatchListener)}, but resumes at a {@link KvWatch#position()}. */
    public synchronized KvWatch watch(
        final byte[] key, final boolean isPrefix, final Position from, final KvWatchListener listener)
    {
        if (key.length > KvCodec.MAX_KEY_LENGTH || !isPrefix && 0 == key.length)
        {
            throw new IllegalArgumentException(
                "a watch needs a key of 1 to " + KvCodec.MAX_KEY_LENGTH + " bytes: " + key.length);
        }
        if (0 == from.index() && from.number() > 0)
        {
            throw new IllegalArgumentException(from + " is the position of a topic, not that of a watch");
        }
        startPublishing();
        checkKnown("watches");
        checkStatus(KvStatus.OK, KvStatus.OK);
        final Position first = 0 == from.index() ? new Position(from.history(), reply.version() + 1, 0) : from;
        return new KvWatch(client::subscribe, key, isPrefix, first, listener);
    }

    /** Leaves the store's answer in {@link #reply}. */
    private void startPublishing()
    {
        try
        {
            request(KvCodec.encodeWatch(command(), 0));
        }
        catch (final UkehiClientException ex)
        {
            // The subclasses are for timeouts and for the cluster's refusals. A client with the role read gets none.
            if (UkehiClientException.class != ex.getClass())
            {
                throw ex;
            }
            askWhetherPublished();
            for (int i = 0; i < WATCH_ATTEMPTS && KvStatus.NOT_FOUND == reply.status(); i++)
            {
                askWhetherPublished();
            }
            if (KvStatus.OK != reply.status())
            {
                throw new UkehiClientException("this client may only read, and the leader does not start a watch " +
                    "for it: call KvStateMachine.startWatchesWith in a program that embeds the store, " +
                    "or watch once with the role write");
            }
        }
    }

    /** Only the leader can submit the command, and the watch must begin after all that was applied. */
    private void askWhetherPublished()
    {
        queryLatest(KvCodec.encodeWatch(command(), 0));
    }

    private void queryLatest(final int length)
    {
        final ReadConsistency chosen = consistency;
        consistency = ReadConsistency.LINEARIZABLE;
        try
        {
            query(length);
        }
        finally
        {
            consistency = chosen;
        }
    }

    /** As {@link #watch(byte[], boolean, Position, KvWatchListener)}, for one key. */
    public KvWatch watch(final String key, final Position from, final KvWatchListener listener)
    {
        return watch(key.getBytes(UTF_8), false, from, listener);
    }

    /** As {@link #watch(byte[], boolean, Position, KvWatchListener)}, for all keys with a prefix. */
    public KvWatch watchPrefix(final String prefix, final Position from, final KvWatchListener listener)
    {
        return watch(prefix.getBytes(UTF_8), true, from, listener);
    }

    /** As {@link #watch(byte[], boolean, long, KvWatchListener)}, for one key. */
    public KvWatch watch(final String key, final long fromRevision, final KvWatchListener listener)
    {
        return watch(key.getBytes(UTF_8), false, fromRevision, listener);
    }

    /** As {@link #watch(byte[], boolean, long, KvWatchListener)}, for all keys with a prefix. */
    public KvWatch watchPrefix(final String prefix, final long fromRevision, final KvWatchListener listener)
    {
        return watch(prefix.getBytes(UTF_8), true, fromRevision, listener);
    }

    /**
     * Acquires a lock if it is free. Only one call gets each token, also among the threads and store clients that share
     * a {@link UkehiClient}, so the holder uses {@link #renew} to keep it. Any thread may renew or release the lock.
     * After an unknown outcome, call this again: it returns the lock if the earlier command has acquired it.
     * <p>
     * The lock lasts for its whole lease, also if the client makes no call or loses its session. It is free earlier if
     * it is released or broken, or if the program closes the client while that still has the session. A holder with a
     * new session can renew and release the lock, but cannot acquire it again before it is free.
     *
     * @param name    the name of the lock: a key of the store that has no other value.
     * @param leaseNs the time after which the lock is free again, in nanoseconds of cluster time, 1 to
     *                {@link KvCodec#MAX_LEASE_NS}.
     * @return the lock with its fencing token, or null if it is held.
     * @throws KvException if the lease is longer than {@link UkehiClient#sessionTimeoutNs()}, and the store's state
     *                     machine version has no such leases yet.
     */
    public synchronized KvLock acquire(final String name, final long leaseNs)
    {
        final byte[] key = name.getBytes(UTF_8);
        final KvGrants.Grant other = grants.ofOther(name, requestKey);
        // A command would change the lease that the holder trusts, so a read finds out whether it still has the lock.
        if (null != other && nowNs() - other.endNs() < 0 && isStored(key, other.lock().token()))
        {
            return null;
        }
        if (!take(name, key, leaseNs, other))
        {
            return null;
        }
        final KvLock lock = lock(name);
        grants.onAcquired(lock, requestKey, leaseNs, nowNs());
        return null != other && other.lock().token() == lock.token() ? null : lock;
    }

    /** Returns whether the client's session has the lock now. The last reply then describes it. */
    private boolean take(final String name, final byte[] key, final long leaseNs, final KvGrants.Grant other)
    {
        keyBuffer.wrap(key);
        final int length = KvCodec.encodeAcquire(command(), 0, keyBuffer, 0, key.length, leaseNs);
        if (null != requestKey)
        {
            // A repetition with the key gets the first reply, in any session.
            requestLease(length, leaseNs);
            return KvStatus.OK == checkStatus(KvStatus.OK, KvStatus.HELD);
        }
        boolean isTaken = requestOrDoubt(name, length, leaseNs, KvStatus.HELD);
        final long token = reply.version();
        final Set<Long> sessions = grants.doubtfulSessions(name);
        if (!isTaken && !sessions.isEmpty() && (null == other || other.lock().token() != token) &&
            isStored(key, token) && sessions.contains(KvLocks.session(reply.buffer(), reply.valueOffset())))
        {
            // The lock has outlived an earlier session of this client, and no caller has got its token.
            keyBuffer.wrap(key);
            final int renewal = KvCodec.encodeRenew(command(), 0, keyBuffer, 0, key.length, token, leaseNs);
            isTaken = requestOrDoubt(name, renewal, leaseNs, KvStatus.NOT_HELD);
        }
        grants.onKnown(name);
        return isTaken;
    }

    private boolean requestOrDoubt(final String name, final int length, final long leaseNs, final int refusal)
    {
        try
        {
            requestLease(length, leaseNs);
        }
        catch (final CommandRejectedException | ClientTimeoutException | KvException notApplied)
        {
            throw notApplied;
        }
        catch (final RuntimeException ex)
        {
            grants.onUnknown(name, ClientAccess.of(ClientContext.class, AsyncClient.class).lastSessionId(client));
            throw ex;
        }
        return KvStatus.OK == checkStatus(KvStatus.OK, refusal);
    }

    private boolean isStored(final byte[] key, final long token)
    {
        keyBuffer.wrap(key);
        queryLatest(KvCodec.encodeGet(command(), 0, keyBuffer, 0, key.length));
        return KvStatus.OK == checkStatus(KvStatus.OK, KvStatus.NOT_FOUND) &&
            KvLocks.hasToken(reply.buffer(), reply.valueOffset(), reply.valueLength(), token);
    }

    private long nowNs()
    {
        return client.nanoClock().nanoTime();
    }

    /**
     * Renews the lease of a lock. The lease is as in {@link #acquire}.
     *
     * @return the lock with the same token; null if it is no longer held, because its lease has ended, or it was
     *         released or broken.
     */
    public synchronized KvLock renew(final KvLock lock, final long leaseNs)
    {
        final byte[] key = lock.name().getBytes(UTF_8);
        keyBuffer.wrap(key);
        final int length = KvCodec.encodeRenew(command(), 0, keyBuffer, 0, key.length, lock.token(), leaseNs);
        // If the outcome stays unknown, so does the end of the lease.
        grants.onRenewed(new KvLock(lock.name(), lock.token(), Long.MAX_VALUE), leaseNs, nowNs());
        requestLease(length, leaseNs);
        if (KvStatus.OK != checkStatus(KvStatus.OK, KvStatus.NOT_HELD))
        {
            grants.onEnded(lock);
            return null;
        }
        final KvLock renewed = lock(lock.name());
        grants.onRenewed(renewed, leaseNs, nowNs());
        return renewed;
    }

    /** The command also renews the session, so every version of the store keeps a lease up to the session timeout. */
    private void requestLease(final int length, final long leaseNs)
    {
        if (leaseNs > client.sessionTimeoutNs())
        {
            command.putByte(KvCodec.FLAGS_OFFSET, (byte)KvCodec.WHOLE_LEASE);
        }
        request(length);
        checkKnown("leases above the session timeout");
    }

    /** Releases a lock; returns whether it was still held. */
    public synchronized boolean release(final KvLock lock)
    {
        final byte[] key = lock.name().getBytes(UTF_8);
        keyBuffer.wrap(key);
        request(KvCodec.encodeRelease(command(), 0, keyBuffer, 0, key.length, lock.token()));
        final boolean wasHeld = KvStatus.OK == checkStatus(KvStatus.OK, KvStatus.NOT_HELD);
        grants.onEnded(lock);
        return wasHeld;
    }

    /**
     * Takes a lock from its holder, which learns of that only when it renews or releases the lock. Until then only the
     * fencing token protects the resource.
     *
     * @return whether there was a lock under the key. Any other value stays.
     * @throws KvException if the store's state machine version does not protect locks yet; {@link #delete(byte[])}
     *                     breaks them there.
     */
    public synchronized boolean breakLock(final byte[] key)
    {
        keyBuffer.wrap(key);
        final int length = KvCodec.encodeDelete(command(), 0, keyBuffer, 0, key.length);
        command.putByte(KvCodec.FLAGS_OFFSET, (byte)KvCodec.BREAK_LOCK);
        request(length);
        checkKnown("protected locks");
        return KvStatus.OK == checkStatus(KvStatus.OK, KvStatus.NOT_FOUND);
    }

    UkehiClient client()
    {
        return client;
    }

    private KvLock lock(final String name)
    {
        return new KvLock(name, reply.version(), reply.buffer().getLong(reply.valueOffset(), LITTLE_ENDIAN));
    }

    private void wrap(final byte[] key, final byte[] value)
    {
        keyBuffer.wrap(key);
        valueBuffer.wrap(value);
    }

    /** The buffer for the next command. The lock on this object does not keep out a listener on the same thread. */
    private MutableDirectBuffer command()
    {
        if (isWaiting)
        {
            throw new IllegalStateException("a listener must not call the store, because it runs inside a call that " +
                "waits: note what it has to do, and do that after the call, or use a second client");
        }
        return command;
    }

    private void request(final int length)
    {
        isWaiting = true;
        try
        {
            onReply(null == requestKey ? client.request(command, 0, length, replyBuffer, others) : requestOnce(length));
        }
        finally
        {
            isWaiting = false;
        }
    }

    private int requestOnce(final int length)
    {
        if (isKeyTaken)
        {
            throw new IllegalStateException("a request key is for one write, and this is a second one: put several " +
                "changes into one KvTransaction");
        }
        isKeyTaken = true;
        final byte[] answer = client.request(requestKey, Arrays.copyOf(command.byteArray(), length), others).reply();
        replyBuffer.putBytes(0, answer);
        return answer.length;
    }

    private void query(final int length)
    {
        isWaiting = true;
        try
        {
            onReply(readTimeout.isZero() ?
                client.read(consistency, UkehiClient.ANY_MEMBER, command, 0, length, replyBuffer, others) :
                client.read(consistency, UkehiClient.ANY_MEMBER, command, 0, length, replyBuffer, others, readTimeout));
        }
        finally
        {
            isWaiting = false;
        }
    }

    private void onReply(final int replyLength)
    {
        keyBuffer.wrap(EMPTY);
        valueBuffer.wrap(EMPTY);
        otherBuffer.wrap(EMPTY);
        if (!reply.wrap(replyBuffer, 0, replyLength))
        {
            throw new UkehiClientException(
                "the reply is not from a key-value store: does the cluster run another state machine?");
        }
    }

    private int checkStatus(final int expected, final int orElse)
    {
        final int status = reply.status();
        if (status != expected && status != orElse)
        {
            throw new KvException(status, KvStatus.explain(
                status, ClientAccess.of(ClientContext.class, AsyncClient.class).limitCauses(client).state()));
        }
        return status;
    }

    private KvEntry entry()
    {
        return new KvEntry(bytes(reply.keyOffset(), reply.keyLength()), value(), reply.version());
    }

    private byte[] value()
    {
        return bytes(reply.valueOffset(), reply.valueLength());
    }

    private byte[] bytes(final int offset, final int length)
    {
        final byte[] bytes = new byte[length];
        reply.buffer().getBytes(offset, bytes);
        return bytes;
    }

    private static byte[] orEmpty(final byte[] bytes)
    {
        return null == bytes ? new byte[0] : bytes;
    }
}
