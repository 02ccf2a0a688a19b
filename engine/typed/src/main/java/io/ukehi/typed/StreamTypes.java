package io.ukehi.typed;

import io.ukehi.statemachine.Services;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;

/**
 * Reports two types of messages that share a topic, or a session, although a reader cannot tell them apart. It knows
 * only what this member has sent since its start, so it must not refuse a message.
 */
final class StreamTypes
{
    private final String kind;
    private final Services services;
    /** Of each stream, the first type without a number, or else its first type. */
    private final Long2ObjectHashMap<MessageType<?>> types = new Long2ObjectHashMap<>();
    private final LongHashSet reportedPairs = new LongHashSet();

    StreamTypes(final String kind, final Services services)
    {
        this.kind = kind;
        this.services = services;
    }

    void onSent(final long stream, final MessageType<?> type)
    {
        final MessageType<?> known = types.get(stream);
        if (known == type)
        {
            return;
        }
        if (null == known || known.isNumbered() && !type.isNumbered())
        {
            // Refused commands and loaded snapshots leave streams here that do not exist.
            if (types.size() > 2 * Services.MAX_TOPICS)
            {
                types.clear();
            }
            types.put(stream, type);
        }
        if (null != known && (misreads(known, type) || misreads(type, known)) && reportedPairs.add(
            Hashing.compoundKey(Math.min(known.number, type.number), Math.max(known.number, type.number))))
        {
            services.report(new IllegalStateException(kind + " " + stream + " has got messages of the types " +
                known.number + " and " + type.number + ", and a reader can take one for the other. Send them on " +
                "different topics, or declare them with numbered(). Replace a released type by a new, numbered one"));
        }
    }

    private static boolean misreads(final MessageType<?> reader, final MessageType<?> sent)
    {
        return !reader.isNumbered() && (!sent.isNumbered() || reader.acceptsAnyBytes);
    }

    void onEnded(final long stream)
    {
        types.remove(stream);
    }
}
