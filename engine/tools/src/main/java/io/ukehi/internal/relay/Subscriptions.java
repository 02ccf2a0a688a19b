package io.ukehi.internal.relay;

import io.ukehi.codecs.relay.DetachReason;
import io.ukehi.codecs.relay.MessageEncoder;
import io.ukehi.codecs.relay.NoticeKind;
import io.ukehi.codecs.relay.Source;
import io.ukehi.internal.client.calls.ProxyCalls;
import io.ukehi.internal.client.reads.PushReceiver;
import io.ukehi.internal.client.reads.PushSubscriptions;
import io.ukehi.push.OtherHistoryException;
import io.ukehi.push.Position;
import io.ukehi.push.PushListener;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/**
 * Passes the state machine's messages to a program. While the program's stream is full, the leader gets no further
 * credit, so only one window of each subscription can wait in the relay. Allocates nothing for a message.
 */
final class Subscriptions
{
    /** The leader gives a client no more. */
    private static final int MAX_COUNT = 16;
    private static final long PROBLEM_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final Program program;
    private final ProxyCalls client;
    private final PushSubscriptions pushes;
    private final List<Feed> feeds = new ArrayList<>();
    private long problemsCheckedNs = System.nanoTime();
    /** Null until the program has subscribed to its session. */
    private Feed ofSession;

    Subscriptions(final Program program, final ProxyCalls client)
    {
        this.program = program;
        this.client = client;
        this.pushes = client.pushes();
    }

    void subscribe(final long id, final Source source, final long topic, final Position from)
    {
        final boolean isOfSession = Source.SESSION == source;
        if (feeds.size() >= MAX_COUNT || isOfSession && null != ofSession || null != feedOf(id))
        {
            program.detach(DetachReason.MALFORMED, 0, "subscription " + id + " is refused: a program may have " +
                MAX_COUNT + " subscriptions with different ids, and may subscribe to its session once");
            return;
        }
        final Feed feed = new Feed(id);
        feed.receiver =
            isOfSession ? pushes.toSessionInOrder(feed) : pushes.toTopic(topic, from, 0, new byte[0], feed);
        feeds.add(feed);
        if (isOfSession)
        {
            ofSession = feed;
            program.keepBacklog();
        }
    }

    /** An unknown id is no fault, because the subscription may just have ended. */
    void unsubscribe(final long id)
    {
        final Feed feed = feedOf(id);
        if (null != feed)
        {
            feed.receiver.close();
            feeds.remove(feed);
        }
    }

    private Feed feedOf(final long id)
    {
        return feeds.stream().filter(feed -> id == feed.id).findAny().orElse(null);
    }

    void doWork(final long nowNs)
    {
        final boolean isPaused = program.isBehind() || program.isDetached();
        final boolean areProblemsDue = !isPaused && nowNs - problemsCheckedNs >= PROBLEM_INTERVAL_NS;
        problemsCheckedNs = areProblemsDue ? nowNs : problemsCheckedNs;
        for (int i = 0; i < feeds.size(); i++)
        {
            final Feed feed = feeds.get(i);
            // The cluster does not keep the last messages of a closed session until a slow program has room.
            feed.receiver.pause(isPaused && !(feed == ofSession && client.isShutOut()));
            if (feed.receiver.isAccepted())
            {
                feed.start(feed.receiver.nextNumber());
            }
            if (areProblemsDue)
            {
                feed.tellProblem();
            }
        }
    }

    private final class Feed implements PushListener
    {
        private final long id;
        private PushReceiver receiver;
        private boolean isStarted;
        private String problem;

        Feed(final long id)
        {
            this.id = id;
        }

        void start(final long number)
        {
            if (!isStarted)
            {
                isStarted = true;
                tell(NoticeKind.STARTED, number, "");
            }
        }

        void tellProblem()
        {
            final String present = receiver.problem();
            if (null != present && !present.equals(problem))
            {
                tell(NoticeKind.WAITING, receiver.nextNumber(), present);
            }
            problem = present;
        }

        private void tell(final NoticeKind kind, final long nextNumber, final String text)
        {
            program.notice(id, receiver.history(), nextNumber, kind, text);
        }

        @Override
        public void onMessage(
            final long number, final long index, final DirectBuffer buffer, final int offset, final int length)
        {
            start(number);
            if (program.canTake(MessageEncoder.BLOCK_LENGTH, length))
            {
                program.message(id, receiver.history(), number, index, buffer, offset, length);
                return;
            }
            program.detach(DetachReason.TOO_LONG, 0,
                "message " + number + " of subscription " + id + " has " + length + " bytes: " + Program.LENGTHEN);
        }

        @Override
        public void onMissed(final long fromNumber, final long toNumber)
        {
            tell(NoticeKind.MISSED, toNumber + 1, "the cluster no longer has the messages up to " + toNumber +
                ": read faster, or raise ukehi.push.retention");
        }

        @Override
        public void onOtherHistory(final long topic, final Position position)
        {
            feeds.remove(this);
            tell(NoticeKind.OTHER_HISTORY, position.number(), new OtherHistoryException(position).getMessage());
        }
    }
}
