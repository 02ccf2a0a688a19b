package io.ukehi.internal.service;

import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.statemachine.SenderState;
import io.ukehi.internal.transport.ClientMessageEncoder;
import java.net.URLEncoder;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The text of the answer to {@code LIST_SENDERS}, as the schema describes it. */
final class SenderList
{
    private SenderList()
    {
    }

    /** As many senders as fit into an answer, of those whose names sort after a text. The replica must lead. */
    static String after(final String name, final Replica replica)
    {
        final long nowNs = replica.raft().clusterTimeNs();
        final StringBuilder text = new StringBuilder();
        for (final SenderState sender : replica.sessions().senders().after(name))
        {
            final String line = sender.name() + " " + sender.lastNumber() + " " + (sender.isInUse() ? 1 : 0) + " " +
                sender.idleNs(nowNs) + " " + sender.keptBytes() + " " +
                URLEncoder.encode(sender.holder(), UTF_8) + "\n";
            if (text.length() + line.length() > ClientMessageEncoder.MAX_TEXT_LENGTH)
            {
                break;
            }
            text.append(line);
        }
        return text.toString();
    }
}
