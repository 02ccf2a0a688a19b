package io.ukehi.internal.client.session;

import io.ukehi.codecs.client.Availability;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.codecs.client.SenderCode;
import io.ukehi.codecs.client.SenderOpenedDecoder;
import io.ukehi.internal.client.link.Member;
import io.ukehi.internal.client.link.ReplyCursor;
import io.ukehi.internal.client.link.RequestPublisher;
import io.ukehi.internal.os.DirectBuffers;
import io.ukehi.once.NumberedReply;
import io.ukehi.once.Sender;
import org.agrona.DirectBuffer;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A client's claim to a sender's name.
 * <p>
 * The client takes the name only from a holder that it names. So it first learns who holds the name, and a late copy of
 * its request can take nothing from a successor. Once it has had the name, it names only itself: it keeps the name from
 * one session to the next, and finds out if another process has taken it meanwhile.
 * <p>
 * Owned by the thread that uses the client, except for the methods of {@link Sender}.
 */
public final class HeldName implements Sender, Naming
{
    private static final String AGAIN = ": connect again, and continue after the last applied number";

    private final SentNumbers numbers;
    private final String name;
    private final long holderId;
    private long expectedHolderId;
    /** The latest session in which this client has had the name; 0 before the first. */
    private long sessionId;
    private final AtomicLong lastApplied = new AtomicLong();
    private volatile List<NumberedReply> newestReplies = List.of();
    private final List<NumberedReply> inherited = new ArrayList<>();
    private volatile List<Long> newestFailures = List.of();
    private final List<Long> inheritedFailures = new ArrayList<>();
    /** The sequence numbers of the kept replies of earlier holders that have not come yet. */
    private long nextInherited = 1;
    private long lastInherited;
    /** The command that the leader refuses because of a gap before it, and since when; 0 if there is none. */
    private long gapSequence;
    private long gapSinceNs;
    /** Why this client will never have the name; null while it may. */
    private String loss;
    private String successor;

    HeldName(final String name, final long holderId, final int maxOutstanding)
    {
        numbers = new SentNumbers(maxOutstanding);
        this.name = name;
        this.holderId = holderId;
    }

    @Override
    public String name()
    {
        return name;
    }

    @Override
    public long lastApplied()
    {
        return lastApplied.get();
    }

    @Override
    public List<NumberedReply> newestReplies()
    {
        return newestReplies;
    }

    @Override
    public List<Long> newestFailures()
    {
        return newestFailures;
    }

    /** Whether this client has had the name. */
    public boolean wasTaken()
    {
        return 0 != sessionId;
    }

    @Override
    public boolean isInheriting()
    {
        return nextInherited <= lastInherited;
    }

    /** Whether the program may use it. */
    public boolean isReady()
    {
        return wasTaken() && !isInheriting() && !isLost();
    }

    @Override
    public boolean isLost()
    {
        return null != loss;
    }

    @Override
    public boolean outlivesSession()
    {
        return !isLost();
    }

    /** Why the name is lost. */
    public String describeLoss()
    {
        return "this client " + (wasTaken() ? "has lost" : "cannot take") + " the sender's name '" + name +
            "', because " + loss;
    }

    /** The process that has taken the name; null if it was lost otherwise. */
    public String successor()
    {
        return successor;
    }

    @Override
    public boolean ask(final RequestPublisher requests, final Member leader)
    {
        // A member that is alone begins its cluster, and so agrees on names, only when a client asks for a session.
        requests.openSender(
            leader, name, holderId, expectedHolderId, !wasTaken() || isInheriting() ? nextInherited : Long.MAX_VALUE);
        return Availability.AVAILABLE != leader.keysAndNames;
    }

    /** The leader has given this client's session the name. */
    void onTaken(final SenderOpenedDecoder opened)
    {
        if (!wasTaken())
        {
            lastApplied.set(opened.lastNumber());
            numbers.continueAfter(opened.lastNumber());
            nextInherited = opened.firstKept();
            lastInherited = opened.lastSequence();
            expectedHolderId = holderId;
        }
        sessionId = opened.sessionId();
    }

    /** The leader has refused the name. Returns whether the client should ask again at once. */
    boolean onRefused(final SenderOpenedDecoder opened)
    {
        final short code = opened.codeRaw();
        final boolean isHeld = SenderCode.HELD.value() == code;
        if (opened.index() < sessionId)
        {
            // The answer is older than this client's last session, or comes from a former leader.
            return false;
        }
        if (!wasTaken() && (isHeld || SenderCode.NO_SUCH_NAME.value() == code))
        {
            expectedHolderId = opened.holderId();
            return true;
        }

        final String holder = opened.description();
        final boolean isForbidden = SenderCode.FORBIDDEN.value() == code;
        successor = isHeld || isForbidden && wasTaken() ? holder : null;
        loss = null != successor ? holder + " has taken it" :
            isForbidden ? "it belongs to " + holder + ": use that certificate's name, or remove the sender" :
            SenderCode.TOO_MANY.value() == code ?
            "the cluster has no room for another name: remove unused ones with \"ukehi senders\"" :
            SenderCode.NO_SUCH_NAME.value() == code ? "an operator has removed it" :
            "the leader has answered " + opened.code() + " without a session";
        return false;
    }

    @Override
    public void onOtherCluster()
    {
        expectedHolderId = 0;
        if (wasTaken())
        {
            lose("the cluster has gone on from older data, and may lack commands that were applied" + AGAIN);
        }
    }

    /** The name ends when one leader has said so for a session timeout. */
    @Override
    public boolean onGapBefore(final long sequence, final long nowNs, final long timeoutNs)
    {
        gapSinceNs = sequence == gapSequence ? gapSinceNs : nowNs;
        gapSequence = sequence;
        if (nowNs - gapSinceNs < timeoutNs)
        {
            return false;
        }
        lose("the cluster has lost commands that it had applied, as an old disk image can" + AGAIN);
        return true;
    }

    @Override
    public void onTermOfLeader()
    {
        gapSequence = 0;
    }

    @Override
    public void onSessionEnd(final boolean isShutOut, final boolean isGivenUp)
    {
        if (isShutOut)
        {
            lose("the cluster's state machine has closed its session" + AGAIN);
        }
        else if (isGivenUp)
        {
            lose("the members no longer let it write: raise its role in their file roles");
        }
    }

    private void lose(final String reason)
    {
        loss = isLost() ? loss : reason;
    }

    /** The replies come in order, and the next request asks again for lost ones. */
    @Override
    public void onInherited(
        final ReplyCursor reply, final long number, final DirectBuffer buffer, final int offset, final int length)
    {
        if (reply.sequence() != nextInherited)
        {
            return;
        }
        nextInherited++;
        if (number > 0 && ReplyCode.FAILED == reply.code())
        {
            inheritedFailures.add(number);
        }
        else if (number > 0)
        {
            inherited.add(
                new NumberedReply(number, reply.index(), reply.token(), DirectBuffers.copyOf(buffer, offset, length)));
        }
        if (!isInheriting())
        {
            newestReplies = List.copyOf(inherited);
            inherited.clear();
            newestFailures = List.copyOf(inheritedFailures);
            inheritedFailures.clear();
        }
    }

    @Override
    public CommandHead shorten(final CommandHead head)
    {
        return numbers.shorten(head);
    }

    @Override
    public void onAccepted(final long sequence, final CommandHead head)
    {
        numbers.onAccepted(sequence, head.number());
    }

    @Override
    public boolean isNumbered(final long sequence)
    {
        return numbers.of(sequence) > 0;
    }

    @Override
    public void onApplied(final long sequence)
    {
        final long number = numbers.of(sequence);
        if (number > lastApplied.getPlain())
        {
            lastApplied.setRelease(number);
        }
    }
}
