package io.ukehi.typed;

import io.ukehi.internal.records.Format;
import io.ukehi.internal.table.RowKey;
import io.ukehi.internal.table.WordKeys;

/**
 * The two keys that a table has used last. A command often reads and writes the same one or two rows several times. It
 * then encodes each key once, and searches for it once.
 *
 * @param <K> the type of the keys.
 */
final class RecentKeys<K>
{
    private static final class Slot
    {
        final RowKey key = new RowKey();
        /** The object that has these bytes at this state machine version; null if it or its codec could change. */
        Object object;
        int version;
    }

    private final Coding<K> coding;
    private final Encoder encoder;
    private final Place place;
    /** Null unless the keys are longs. */
    private final WordKeys longs;
    private final boolean areImmutable;
    private final Slot first = new Slot();
    private final Slot second = new Slot();
    private boolean isFirstNext;
    /** While this is above 0, no slot gets another key. */
    private int holdCount;

    RecentKeys(final Coding<K> coding, final Encoder encoder, final Place place)
    {
        this.coding = coding;
        this.encoder = encoder;
        this.place = place;
        longs = null != coding.format && coding.format.isLongKey() ? new WordKeys() : null;
        areImmutable = null != coding.format && coding.format.isImmutable();
    }

    /** Throws a {@link Refused} if the key has no encoding. */
    RowKey of(final K object)
    {
        if (null != longs && object instanceof final Long number)
        {
            return (holdCount > 0 ? new WordKeys() : longs).of(Format.wordOfLongKey(number));
        }
        final Slot known = object == first.object ? first : second;
        return null != object && object == known.object && encoder.version == known.version ?
            known.key : encode(object);
    }

    private Slot nextSlot()
    {
        isFirstNext = !isFirstNext;
        return holdCount > 0 ? new Slot() : isFirstNext ? second : first;
    }

    /** Keeps the present keys until {@link #release()}, while a codec of the user runs that may read the table. */
    void hold()
    {
        holdCount++;
    }

    void release()
    {
        holdCount--;
    }

    private RowKey encode(final K object)
    {
        final Slot slot = nextSlot();
        final int length =
            null == coding.format ? Format.NOT_PLAIN : coding.format.putPlainKey(object, slot.key.bytes());
        if (Format.NOT_PLAIN == length)
        {
            slot.object = null;
            hold();
            try
            {
                slot.key.set(coding.encode(object, encoder.key, place), coding.length());
            }
            finally
            {
                release();
            }
        }
        else
        {
            slot.key.length(length);
        }
        slot.object = areImmutable ? object : null;
        slot.version = encoder.version;
        return slot.key;
    }
}
