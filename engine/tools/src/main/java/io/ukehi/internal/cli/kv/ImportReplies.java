package io.ukehi.internal.cli.kv;

import io.ukehi.client.Outcome;
import io.ukehi.client.ReplyListener;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.cli.kv.ImportReader.Entry;
import io.ukehi.kv.KvReplyDecoder;
import io.ukehi.kv.KvStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.agrona.DirectBuffer;

/** Sorts the entries that an import has sent by their replies, which can overtake each other after an election. */
final class ImportReplies implements ReplyListener
{
    private final Map<Long, Entry> sent = new HashMap<>();
    private final KvReplyDecoder reply = new KvReplyDecoder();
    private final Set<Entry> notStored;
    private final Set<Entry> unknown;

    /**
     * @param notStored gets each entry that is not known to be stored.
     * @param unknown   gets those of them that may be stored.
     */
    ImportReplies(final Set<Entry> notStored, final Set<Entry> unknown)
    {
        this.notStored = notStored;
        this.unknown = unknown;
    }

    void onSent(final long correlationId, final Entry entry)
    {
        sent.put(correlationId, entry);
    }

    int missingCount()
    {
        return sent.size();
    }

    @Override
    public void onReply(
        final long correlationId,
        final Outcome outcome,
        final ReplyCode code,
        final long index,
        final long token,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        final Entry entry = sent.remove(correlationId);
        if (Outcome.UNKNOWN == outcome)
        {
            unknown.add(entry);
        }
        if (Outcome.COMMITTED != outcome || !reply.wrap(buffer, offset, length) || KvStatus.OK != reply.status())
        {
            notStored.add(entry);
        }
    }
}
