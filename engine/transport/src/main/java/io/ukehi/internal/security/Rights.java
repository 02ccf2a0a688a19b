package io.ukehi.internal.security;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.ukehi.statemachine.ClientIdentity.Role;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * What the members have granted a client in their latest key exchanges. Each member has its own file of roles, and a
 * client cannot know here which of them leads. So it loses a right only when no member that answers grants it. The
 * keyring's threads and the driver's thread report, and the client's thread asks.
 * <p>
 * A member tells a client that it has lost a right by dropping the client's keys. Every client with security then asks
 * for new keys, and the member's answer contains the role.
 * <p>
 * So a running client that the file refuses, or lowers to the role read, gets no answers for two seconds, and then
 * learns the reason. Its commands in flight end with an unknown outcome, and its new commands fail at once. If the file
 * has changed on only some members, the client keeps working, and names those members when a call times out. When the
 * file allows it again, the client regains its rights without a restart. A writer that is lowered to read keeps its
 * session alive; with the role none the session times out. An administrator that is lowered loses its rights at once,
 * also in an open session.
 */
public final class Rights
{
    private static final long RECENT_NS = SECONDS.toNanos(1);
    /** A member that is down may let an attempt hang for seconds, and a reader must not wait so long for its role. */
    private static final long PENDING_NS = SECONDS.toNanos(1);

    /** @param role null for a refusal. */
    private record Answer(Role role, String text, long timeNs)
    {
    }

    /**
     * @param refusal   null unless all refuse.
     * @param decidedNs from when it holds. Until then the first answer of another member may lift it.
     */
    private record Limit(String refusal, long oldestNs, long decidedNs)
    {
        boolean isDecided()
        {
            return System.nanoTime() - decidedNs >= 0;
        }
    }

    private final Map<KeyLink, Answer> answers = new HashMap<>();
    /** The links that are in their first attempt. */
    private final Set<KeyLink> pending = new HashSet<>();
    private final AtomicInteger round;
    private boolean wasAdmitted;
    private boolean wasWriter;
    /** Null while the client may write, as far as it knows. */
    private volatile Limit limit;
    private long askedAgainNs = System.nanoTime() - 2 * RECENT_NS;

    /** @param round makes all links ask again when it changes. */
    Rights(final AtomicInteger round)
    {
        this.round = round;
    }

    /** The quickest member must not decide alone. A limit that already holds stays until the link has an answer. */
    synchronized void onFirstAttempt(final KeyLink link)
    {
        if (!link.isClosed)
        {
            pending.add(link);
        }
    }

    /** @param member its address, for people. */
    synchronized void onGranted(final KeyLink link, final String member, final Role role)
    {
        wasAdmitted = true;
        wasWriter |= role.includes(Role.WRITE);
        put(link, new Answer(role, member + " now gives this client the role " + role +
            ", by its certificate or that member's file " + Credentials.ROLES_FILE, System.nanoTime()));
    }

    synchronized void onRefused(final KeyLink link, final String problem)
    {
        // A new client waits as for a member that is down, since its name may be on the way to the files of roles.
        if (wasAdmitted)
        {
            put(link, new Answer(null, problem, System.nanoTime()));
        }
        else
        {
            pending.remove(link);
        }
    }

    /** The member is down, or this process no longer sends to it. */
    synchronized void onGone(final KeyLink link)
    {
        pending.remove(link);
        answers.remove(link);
        sumUp();
    }

    private void put(final KeyLink link, final Answer answer)
    {
        if (!link.isClosed)
        {
            pending.remove(link);
            answers.put(link, answer);
            sumUp();
        }
    }

    private void sumUp()
    {
        final List<Answer> granted = answers.values().stream().filter(answer -> null != answer.role).toList();
        if (answers.isEmpty() || granted.stream().anyMatch(answer -> answer.role.includes(Role.WRITE)))
        {
            limit = null;
            return;
        }
        final long nowNs = System.nanoTime();
        final long latestNs = null == limit ? nowNs + PENDING_NS : limit.decidedNs;
        limit = new Limit(granted.isEmpty() ? linesOf(null) : null,
            nowNs - granted.stream().mapToLong(answer -> nowNs - answer.timeNs).max().orElse(0),
            pending.isEmpty() ? nowNs : latestNs);
    }

    private String linesOf(final Role role)
    {
        return answers.values().stream().filter(answer -> Objects.equals(role, answer.role))
            .map(answer -> "\n" + answer.text).sorted().distinct().collect(Collectors.joining());
    }

    /** The members that have taken the role write away, a line each; empty if there are none. */
    public synchronized String lowerings()
    {
        return wasWriter ? linesOf(Role.READ) : "";
    }

    /** Why all members refuse a client that they have once admitted, a line each; null if they do not. */
    public String refusal()
    {
        final Limit present = limit;
        return null == present || !present.isDecided() ? null : present.refusal;
    }

    /**
     * Whether the members take no commands of this client. They may have raised its role since the last key exchange.
     * So if that is not recent, this asks them again, and says no until they answer, for a second at most. A client
     * that is refused asks every second anyway.
     */
    public boolean isReadOnly()
    {
        final Limit present = limit;
        if (null == present || !present.isDecided())
        {
            return false;
        }
        final long nowNs = System.nanoTime();
        if (null != present.refusal || nowNs - present.oldestNs < RECENT_NS)
        {
            return true;
        }
        if (nowNs - askedAgainNs > 2 * RECENT_NS)
        {
            askedAgainNs = nowNs;
            round.incrementAndGet();
        }
        return nowNs - askedAgainNs > RECENT_NS;
    }
}
