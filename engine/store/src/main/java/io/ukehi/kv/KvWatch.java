package io.ukehi.kv;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.client.UkehiClient;
import io.ukehi.push.Position;
import io.ukehi.push.PushListener;
import io.ukehi.push.PushSubscription;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A watch of keys: see {@link KvClient#watch}. It is served while the client is polled, or waits for something. */
public final class KvWatch implements AutoCloseable
{
    private final KvWatchListener listener;
    private final PushSubscription subscription;
    private final byte[] watched;
    private long revision;

    /** As {@link UkehiClient#subscribe(long, Position, int, byte[], PushListener)}. */
    interface Topics
    {
        PushSubscription subscribe(long topic, Position from, int filterOffset, byte[] filter, PushListener listener);
    }

    KvWatch(
        final Topics topics,
        final byte[] key,
        final boolean isPrefix,
        final Position from,
        final KvWatchListener listener)
    {
        this.listener = listener;
        this.watched = key.clone();
        this.revision = from.index() - 1;
        // A whole key is found together with its length.
        final UnsafeBuffer filter = new UnsafeBuffer(new byte[(isPrefix ? 0 : Short.BYTES) + key.length]);
        if (!isPrefix)
        {
            filter.putShort(0, (short)key.length, LITTLE_ENDIAN);
        }
        filter.putBytes(filter.capacity() - key.length, key);
        subscription = topics.subscribe(KvChanges.TOPIC, from,
            isPrefix ? KvChanges.KEY_OFFSET : KvChanges.KEY_LENGTH_OFFSET, filter.byteArray(), new Messages());
    }

    /**
     * From where on a later watch of the same keys continues, with each change once. In a listener it is behind the
     * present change. It also passes the changes of other keys, so store it now and then even if nothing comes.
     */
    public Position position()
    {
        return subscription.position();
    }

    /**
     * From which revision on a later watch misses nothing. In the middle of a transaction it is the revision of that
     * transaction, whose first changes then come again. {@link #position()} is exact, and names its history. With a
     * leader of an earlier version, only that one is safe within a transaction.
     */
    public long nextRevision()
    {
        return position().index();
    }

    /** Why no changes can come now, for people; null if they can. The client goes on trying. */
    public String problem()
    {
        return subscription.problem();
    }

    /** Ends the watch. Idempotent. */
    @Override
    public void close()
    {
        subscription.close();
    }

    /** Turns messages into changes. */
    private final class Messages implements PushListener
    {
        @Override
        public void onMessage(
            final long number, final long index, final DirectBuffer buffer, final int offset, final int length)
        {
            revision = index;
            final int valueLength = buffer.getInt(offset, LITTLE_ENDIAN);
            final int keyLength = buffer.getShort(offset + KvChanges.KEY_LENGTH_OFFSET, LITTLE_ENDIAN) & 0xFFFF;
            if (0 == keyLength)
            {
                // The history begins here.
                return;
            }
            final byte[] bytes = new byte[length - KvChanges.KEY_OFFSET];
            buffer.getBytes(offset + KvChanges.KEY_OFFSET, bytes);
            final byte[] key = Arrays.copyOf(bytes, keyLength);
            if (KvChanges.REMOVED == valueLength)
            {
                listener.onDelete(key, index);
            }
            else
            {
                listener.onPut(new KvEntry(key, Arrays.copyOfRange(bytes, keyLength, bytes.length), index));
            }
        }

        @Override
        public void onMissed(final long fromNumber, final long toNumber)
        {
            listener.onMissed(revision);
        }

        @Override
        public void onOtherHistory(final long topic, final Position position)
        {
            listener.onOtherHistory(watched, position);
        }
    }
}
