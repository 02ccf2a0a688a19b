package io.ukehi.client;

import java.net.URLDecoder;
import java.time.Duration;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A sender's name, as the leader lists it.
 *
 * @param name        the name.
 * @param lastApplied the highest number that was applied for it; 0 if none was.
 * @param isInUse     whether its holder has a session.
 * @param idle        the cluster time since that session has ended; zero while the name is in use.
 * @param keptBytes   the memory that its newest replies take on each member.
 * @param holder      describes the process that has taken the name last.
 */
public record SenderStatus(
    String name, long lastApplied, boolean isInUse, Duration idle, long keptBytes, String holder)
{
    /** Reads a line of the answer to {@code LIST_SENDERS}. */
    static SenderStatus parse(final String line)
    {
        final String[] fields = line.split(" ", -1);
        return new SenderStatus(
            fields[0], Long.parseLong(fields[1]), "1".equals(fields[2]), Duration.ofNanos(Long.parseLong(fields[3])),
            Long.parseLong(fields[4]), URLDecoder.decode(fields[5], UTF_8));
    }
}
