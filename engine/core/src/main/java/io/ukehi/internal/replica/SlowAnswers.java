package io.ukehi.internal.replica;

import io.ukehi.codecs.client.QueryCode;
import java.util.ArrayList;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Keeps the answers to the latest slow queries, so that a lost answer does not cost the work again. Such a loss is
 * likely: a media driver in the duty cycle is silent during the query, and after ten seconds the client's driver gives
 * up the stream. Duty-cycle thread; allocates only for a slow query.
 */
final class SlowAnswers
{
    /** A query that takes so long is slow. An answer also gets this time to arrive before it is sent again. */
    static final long SLOW_NS = 1_000_000_000L;

    private static final int MAX_COUNT = 16;
    /** A long call counts as one second, because no client can ask for an answer meanwhile. */
    private static final int KEPT_SECONDS = 60;

    static final class Answer
    {
        final QueryCode code;
        final long index;
        final UnsafeBuffer bytes;
        long sentNs;

        private final long clientId;
        private final long correlationId;

        Answer(
            final long clientId, final long correlationId, final QueryCode code, final long index, final byte[] bytes,
            final long nowNs)
        {
            this.code = code;
            this.clientId = clientId;
            this.correlationId = correlationId;
            this.index = index;
            this.bytes = new UnsafeBuffer(bytes);
            sentNs = nowNs;
        }
    }

    private final ArrayList<Answer> answers = new ArrayList<>();
    private final int maxLength;
    private int length;
    private long tickNs;
    private int idleSeconds;

    /** @param maxLength of all answers together; at least that of the longest one. */
    SlowAnswers(final int maxLength)
    {
        this.maxLength = maxLength;
    }

    void add(final Answer answer)
    {
        answers.addFirst(answer);
        tickNs = answer.sentNs;
        idleSeconds = 0;
        length += answer.bytes.capacity();
        while (answers.size() > MAX_COUNT || length > maxLength)
        {
            length -= answers.removeLast().bytes.capacity();
        }
    }

    /** Null if the answer is not kept. */
    Answer find(final long clientId, final long correlationId)
    {
        for (int i = 0; i < answers.size(); i++)
        {
            if (answers.get(i).clientId == clientId && answers.get(i).correlationId == correlationId)
            {
                idleSeconds = 0;
                return answers.get(i);
            }
        }
        return null;
    }

    /** Frees the answers when nobody has asked for any for a while. */
    void doTimeouts(final long nowNs)
    {
        if (!answers.isEmpty() && nowNs - tickNs >= SLOW_NS)
        {
            tickNs = nowNs;
            if (++idleSeconds > KEPT_SECONDS)
            {
                answers.clear();
                length = 0;
            }
        }
    }
}
