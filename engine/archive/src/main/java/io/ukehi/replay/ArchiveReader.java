package io.ukehi.replay;

import io.ukehi.internal.archive.Moment;
import io.ukehi.internal.archive.Range;
import io.ukehi.internal.archive.Recording;
import io.ukehi.internal.archive.Timeline;
import io.ukehi.internal.archive.Timelines;
import io.ukehi.internal.protocol.Histories;
import io.ukehi.internal.replay.Replayer;
import io.ukehi.internal.statemachine.Branches;
import io.ukehi.push.MessageListener;
import io.ukehi.push.OtherHistoryException;
import io.ukehi.push.Position;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.StateMachine;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Gives a read model what it has missed, from an archive, and returns the position at which a subscription to the
 * cluster goes on. The log has no messages, and does not say which commands were applied. So this replays it through a
 * state machine, which must be new and of the cluster's build.
 * <p>
 * If the log has checks, the listener gets an item only when the next check has confirmed the machine's state. Each
 * method returns near the archive's end, which it follows while members add to it. It passes on what the listener
 * throws, and throws as {@link Replay#run} does, also if the archive lacks the position or has a gap after it. It
 * throws an {@link OtherHistoryException} if the archive has no history of the position's cluster.
 * <p>
 * An item waits for its check for at most a minute of the log, or until the waiting items fill a quarter of the heap.
 * If the subscription still reports missed items after the reader has returned, catch up again from the stored
 * position.
 * <p>
 * After a restore the reader follows the line to the restored cluster, and its positions name that cluster. It delivers
 * nothing that the restore has undone. If the read model may have got such an item before, the reader delivers nothing
 * at all, and throws an {@link OtherHistoryException}.
 */
public final class ArchiveReader
{
    /** Receives the commands that a {@code LogSubscriber} would have got. */
    @FunctionalInterface
    public interface CommandListener
    {
        /**
         * Receives a command. The header and the buffer are valid during the call.
         *
         * @param next the position after this command. Store it together with the command's effect.
         */
        void onCommand(CommandHeader header, DirectBuffer buffer, int offset, int length, Position next);
    }

    private final Path archive;
    private final Position from;
    private long identity;
    /** The branch of the position in its own cluster. */
    private long branchId;
    private Branches branches;
    /** The last entry that the position's cluster has in common with the line; {@link Long#MAX_VALUE} for all. */
    private long sharedIndex;
    /** The number of the topic's next message; 0 while it is not known. */
    private long number;
    private final long topic;

    private ArchiveReader(final Path archive, final long topic, final Position from)
    {
        this.archive = archive;
        this.topic = topic;
        this.from = from;
        this.number = from.number();
    }

    /**
     * Delivers the applied commands from a position on.
     *
     * @param archive the archive; with several groups, the directory of one group in it.
     * @param from    the position of a {@code LogSubscriber}.
     * @throws IllegalArgumentException if the position is one of a topic, or lies within a snapshot.
     */
    public static Position commands(
        final Path archive, final StateMachine machine, final Position from, final CommandListener listener)
    {
        if (0 != from.number())
        {
            throw new IllegalArgumentException(from + " is the position of a topic, or of a read model that has " +
                "loaded only a part of a snapshot: subscribe to the cluster with it");
        }
        final ArchiveReader reader = new ArchiveReader(archive, 0, from);
        return reader.run(machine, step ->
        {
            if (step.command() instanceof final byte[] command && ReplayStep.Outcome.FAILED != step.outcome())
            {
                listener.onCommand(step.header(), new UnsafeBuffer(command), 0, command.length,
                    new Position(reader.historyAt(step.index()), step.index() + 1, 0));
            }
        });
    }

    /**
     * Delivers the messages of a topic from a position on. If the position has a number and lies before the
     * archive's beginning or its last gap, the replay begins there, and {@code onMissed} learns of older messages.
     *
     * @param archive the archive; with several groups, the directory of one group in it.
     * @param from    the position of a subscription to this topic.
     * @param decoder makes a message of its bytes, such as {@code Codec.of(Order.class)::decode}.
     */
    public static <M> Position messages(
        final Path archive,
        final StateMachine machine,
        final long topic,
        final Position from,
        final Function<byte[], M> decoder,
        final MessageListener<? super M> listener)
    {
        final ArchiveReader reader = new ArchiveReader(archive, topic, from);

        return reader.run(machine, step ->
        {
            for (final ReplayStep.Message message : step.messages())
            {
                final boolean isOfTopic = message.isOfTopic() && topic == message.target();
                if (isOfTopic && message.number() < reader.number)
                {
                    reader.checkNumber(step.index(), message.number());
                }
                else if (isOfTopic)
                {
                    if (0 != reader.number && message.number() > reader.number)
                    {
                        listener.onMissed(reader.number, message.number() - 1);
                    }
                    reader.number = message.number() + 1;
                    // The entry may have further messages, so the position stays at it.
                    listener.onMessage(decoder.apply((byte[])message.content()), step.index(),
                        new Position(reader.historyAt(step.index()), step.index(), reader.number));
                }
            }
        });
    }

    private Position run(final StateMachine machine, final Consumer<ObservedMachine.Step> listener)
    {
        final Timeline timeline = timeline();
        identity = timeline.identity();
        final boolean hasBranched = Long.MAX_VALUE != sharedIndex;
        if (0 == from.index() && 0 == from.number() || !hasBranched && from.index() > timeline.lastIndex())
        {
            return from;
        }
        if (0 == from.number() && from.index() - 1 > sharedIndex)
        {
            throw new OtherHistoryException(from);
        }

        // No reader can pass a gap. A topic's number is exact, so it shows whether the gap had any of its messages.
        final long wantedIndex = Math.min(Math.min(from.index() - 1, sharedIndex) + 1, timeline.lastIndex());
        final long fromIndex = 0 == from.number() || timeline.recordings().isEmpty() ?
            wantedIndex : Math.max(wantedIndex, timeline.recordings().getLast().firstIndex());
        final Range range = Range.find(List.of(timeline), Moment.of(fromIndex), Moment.LATEST);
        // A subscription may have passed an entry of which it had not all messages yet. The number is exact.
        final long beforeIndex = 0 == from.number() ? from.index() - 1 : range.fromIndex() - 2;
        final Recording.Start start = range.recording().intactStartFor(beforeIndex, damage -> {});
        if (0 == from.number() && start.index() >= from.index())
        {
            throw new IllegalArgumentException("index " + from.index() + " lies within a snapshot\n" + timeline);
        }

        final ObservedMachine observed = new ObservedMachine(machine, timeline.times(), false);
        final CheckedSteps steps = new CheckedSteps(step ->
        {
            checkBranch();
            listener.accept(step);
        });
        try (Replayer replayer = observed.replayerFrom(start, steps))
        {
            branches = replayer.branches();
            steps.follow(replayer.checks());
            long toIndex = range.toIndex();
            observed.replay(replayer, beforeIndex, Math.min(toIndex, sharedIndex));
            // A subscription's index passes entries without messages, so only its number shows what it has got.
            if (hasBranched && from.number() > 1 && (from.index() > sharedIndex || 0 == from.index()) &&
                (start.index() > sharedIndex || replayer.lastPublished(topic) < from.number() - 1))
            {
                throw new OtherHistoryException(from);
            }
            replayer.applyTo(toIndex);
            // The cluster has gone on meanwhile, perhaps further than its members keep their messages.
            for (long newest = replayer.extend(); newest > toIndex; newest = replayer.extend())
            {
                toIndex = newest;
                replayer.applyTo(toIndex);
            }

            final long nextIndex = Math.max(range.fromIndex(), steps.end(toIndex) + 1);
            checkBranch();
            checkNumber(toIndex, replayer.lastPublished(topic) + 1);
            return new Position(historyAt(nextIndex - 1), nextIndex, number);
        }
    }

    private long historyAt(final long index)
    {
        return identity ^ branches.idAt(index);
    }

    /** Throws if the line has left the position's branch before the position. A restore has its own checks. */
    private void checkBranch()
    {
        if (endOfBranch() < from.index())
        {
            throw new OtherHistoryException(from);
        }
    }

    /** Throws if the topic's reader has got a message with this number, which the line has given after it has left. */
    private void checkNumber(final long index, final long ofMessage)
    {
        if (ofMessage < from.number() && endOfBranch() <= index)
        {
            throw new OtherHistoryException(from);
        }
    }

    private long endOfBranch()
    {
        final long end = 0 == from.history() ? Branches.NEVER_LEFT : branches.endOf(branchId);
        return end <= sharedIndex ? end : Branches.NEVER_LEFT;
    }

    /** The line of the position's cluster; if a restore has given that up, the one related line that goes on. */
    private Timeline timeline()
    {
        try (Timelines found = new Timelines(archive, Timelines.ONLY_GROUP, List.of()))
        {
            final List<Timeline> all = found.open();
            if (all.stream().anyMatch(line -> 0 == line.identity()) || 0 == from.history() && all.size() > 1 &&
                !Position.FIRST.equals(from))
            {
                throw new IllegalArgumentException(
                    archive + " does not say which cluster is meant: name the directory that has its identity");
            }
            final long cluster = all.stream().flatMap(line -> line.parts().stream()).map(Timeline.Part::identity)
                .filter(named -> Histories.isOf(from.history(), named)).findFirst().orElse(from.history());
            branchId = from.history() ^ cluster;
            final Timeline own = all.stream().filter(line -> cluster == line.identity()).findFirst().orElse(null);
            // A cluster that has gone on beside its restored successor may be production, or a forgotten remnant.
            final boolean hasGoneOn = null != own && !own.isGivenUp();
            final List<Timeline> meant = all.stream().filter(line -> !line.isGivenUp() && (0 == from.history() ||
                (hasGoneOn ? line.sharedIndex(cluster) : sharedIndex(own, line)) >= 0)).toList();
            if (meant.isEmpty())
            {
                throw new OtherHistoryException(from);
            }
            if (meant.size() > 1)
            {
                throw new IllegalArgumentException("several clusters could continue " + from + ": name the " +
                    "directory of one" + meant.stream().map(line -> "\n" + line).collect(Collectors.joining()));
            }
            sharedIndex = 0 == from.history() ? Long.MAX_VALUE : sharedIndex(own, meant.getFirst());
            return meant.getFirst();
        }
    }

    /** @param own the line of the position's cluster; null if the archive has none of its files. */
    private long sharedIndex(final Timeline own, final Timeline line)
    {
        return null == own ? line.sharedIndex(from.history() ^ branchId) : line.sharedIndex(own);
    }
}
