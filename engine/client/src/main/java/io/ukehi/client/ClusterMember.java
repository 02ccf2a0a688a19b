package io.ukehi.client;

import java.util.ArrayList;
import java.util.List;

/**
 * A member of the cluster, as another member reports it.
 *
 * @param id         the member's id.
 * @param endpoint   the member's addresses, as {@code HOST:PEERPORT:CLIENTPORT}.
 * @param state      {@code voter}, {@code learner}, or {@code leaving} for a voter that the current membership change
 *                   removes.
 * @param matchIndex the index up to which the member's log is known to be durable; -1 if the answer is not from the
 *                   leader.
 * @param contact    {@code leads}, {@code heard} if the leader has heard from the member within an election timeout, or
 *                   {@code silent}; empty if the answer is not from the leader.
 */
public record ClusterMember(int id, String endpoint, String state, long matchIndex, String contact)
{
    /** Reads a node's answer to LIST_MEMBERS. Skips what it does not understand. */
    static List<ClusterMember> parse(final String text)
    {
        final List<ClusterMember> members = new ArrayList<>();
        for (final String entry : text.split(","))
        {
            final String[] words = entry.split(" ");
            final int equals = words[0].indexOf('=');
            if (equals > 0 && words.length >= 2)
            {
                final boolean isTold = words.length >= 4;
                members.add(new ClusterMember(
                    Integer.parseInt(words[0].substring(0, equals)), words[0].substring(equals + 1), words[1],
                    isTold ? Long.parseLong(words[2]) : -1, isTold ? words[3] : ""));
            }
        }
        return members;
    }
}
