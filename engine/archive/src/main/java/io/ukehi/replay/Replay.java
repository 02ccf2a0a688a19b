package io.ukehi.replay;

import io.ukehi.internal.archive.LeftOut;
import io.ukehi.internal.archive.Moment;
import io.ukehi.internal.archive.Range;
import io.ukehi.internal.archive.Timeline;
import io.ukehi.internal.archive.Timelines;
import io.ukehi.internal.archive.TimesOfDay;
import io.ukehi.internal.replay.Replayer;
import io.ukehi.log.StorageException;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.statemachine.StateMachineException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.agrona.CloseHelper;

/**
 * Runs what a cluster has recorded through a state machine, as a member would, and compares it with the recorded
 * checks. It reads an archive, a backup, or the data directory of a stopped member, and changes nothing there.
 * <pre>{@code
 * try (Replay replay = Replay.of(Path.of("/mnt/archive")).from("2030-01-08 14:00").to("2030-01-08 14:05"))
 * {
 *     replay.run(new Wallet(), step -> System.out.println(step.command() + " " + step.rows()));
 * }
 * }</pre>
 * A moment is an index, a time such as {@code 2030-01-08T14:01:30Z}, or {@code latest}. A time is one of the members'
 * clocks, by default in the zone of the JVM. A day alone includes the whole day. In an archive, a replay follows one
 * line from history to history, and leaves out what a restore has undone.
 * One thread uses a replay, and the state machine runs on that thread.
 * <p>
 * A replay has these limits:
 * <ul>
 *   <li>The steps show what this build does. Only a later check confirms that the cluster did the same.</li>
 *   <li>A time beyond an end of the archive is refused. So is one that a restore has lost, unless you choose the
 *   {@link #cluster}.</li>
 *   <li>A data directory ends with the last entry that its member knew to be committed, which after a kill may be a
 *   little early. The member cannot start during the replay.</li>
 *   <li>The rows of a bulk command go into a file in {@code java.io.tmpdir}, so they need room there.</li>
 *   <li>If the log has no checks, a replay reads all later files, because any of them may record that a command has
 *   failed. So does a restore.</li>
 *   <li>A repeated command never reaches the state machine, so it has no step.</li>
 *   <li>A message is decoded if its type is numbered, or is the machine's only type without a number.</li>
 *   <li>With any build, a replay fails at entries for which an operator has accepted a difference. Begin at a later
 *   snapshot.</li>
 *   <li>A bridged service of Aeron Cluster cannot be replayed.</li>
 * </ul>
 */
public final class Replay implements AutoCloseable
{
    private final Path path;
    private int groupId = Timelines.ONLY_GROUP;
    private List<String> identities = List.of();
    private Moment from;
    private Moment to = Moment.LATEST;
    private final List<String> damage = new ArrayList<>();
    private Timelines timelines;
    private Range range;
    private ObservedMachine machine;
    private Replayer replayer;

    private Replay(final Path path)
    {
        this.path = Objects.requireNonNull(path, "path");
    }

    /** Prepares a replay. */
    public static Replay of(final Path path)
    {
        return new Replay(path);
    }

    /** Chooses the group, if the cluster has several. */
    public Replay group(final int id)
    {
        if (id < 0)
        {
            throw new IllegalArgumentException("a group's id is 0 or more: " + id);
        }
        groupId = id;

        return this;
    }

    /**
     * Chooses the line that ends with a cluster, where several lines of an archive could be meant.
     *
     * @param identity as {@code ukehi archive} and {@code ukehi status} print it.
     */
    public Replay cluster(final String identity)
    {
        identities = List.of(identity);
        return this;
    }

    /**
     * Sets the first entry that the listener gets. The replay begins at the nearest snapshot before it. By default it
     * begins as early as it can. The entry of the oldest snapshot cannot be replayed, and is left out.
     *
     * @throws IllegalArgumentException if the text is no moment.
     */
    public Replay from(final String moment)
    {
        from = Moment.parseFirst(moment, Clock.systemDefaultZone());

        return this;
    }

    /**
     * Sets the last entry that is applied; {@code latest} by default.
     *
     * @throws IllegalArgumentException if the text is no moment.
     */
    public Replay to(final String moment)
    {
        to = Moment.parseLast(moment, Clock.systemDefaultZone());

        return this;
    }

    /**
     * Replays the entries, once. Afterwards the state machine has the state after the last one, until {@link #close()}.
     *
     * @param stateMachine a new one, which was never started.
     * @param listener     gets each command and timer, and each other call that has an effect. Null is much faster.
     * @return the index of the last entry.
     * @throws IllegalArgumentException if a moment is ambiguous or not covered. The message says what is covered.
     * @throws StorageException         if a file is damaged or cannot be read. The message names it.
     * @throws IllegalStateException    if the state machine departs from the recorded checks.
     * @throws StateMachineException    if the state machine throws, and cannot undo the call.
     */
    public long run(final StateMachine stateMachine, final Consumer<ReplayStep> listener)
    {
        return run(stateMachine, listener, from);
    }

    /**
     * Reaches the state after the last entry on the shortest way, from the nearest snapshot. Otherwise this is like
     * {@link #run}, without a listener.
     */
    public long load(final StateMachine stateMachine)
    {
        return run(stateMachine, null, to);
    }

    private long run(final StateMachine stateMachine, final Consumer<ReplayStep> listener, final Moment begin)
    {
        if (null != timelines)
        {
            throw new IllegalStateException("this replay has run: create another one");
        }
        timelines = new Timelines(path, groupId, identities);
        final List<Timeline> lines = timelines.open();
        range = Range.find(lines, begin, to, timelines.isChosen());
        final long beforeIndex = null == listener && begin == to ? range.toIndex() : range.fromIndex() - 1;

        machine = new ObservedMachine(stateMachine, range.timeline().times(), true);
        replayer = machine.replayerFrom(range.recording().intactStartFor(beforeIndex, damage::add), listener);
        machine.replay(replayer, beforeIndex, range.toIndex());

        return range.toIndex();
    }

    /**
     * Visits the rows of a table after the last entry, in the order of their keys. The store is table 1.
     *
     * @throws IllegalArgumentException if the state machine has no such table.
     */
    public void forEachRow(final int table, final Consumer<ReplayStep.Row> visitor)
    {
        replayer();
        if (!machine.view.visit(table, (key, value) -> visitor.accept(machine.rowOf(table, key, value))))
        {
            throw new IllegalArgumentException("the state machine has no table " + table);
        }
    }

    /** The digest after the last entry, as {@code ukehi status} has shown it at that index; 0 if there is none. */
    public long stateDigest()
    {
        return replayer().stateDigest();
    }

    /**
     * The last check at which the state was the recorded one. Later entries were not compared. It is 0 if the entries
     * have no check, or the state machine has no digest.
     */
    public long checkedIndex()
    {
        return replayer().checks().passedIndex();
    }

    /** The first check before which replies differed from the recorded ones, although the state did not; or 0. */
    public long otherRepliesIndex()
    {
        return replayer().checks().otherRepliesIndex();
    }

    /**
     * Says for a person when the last entry was, and which line the replay has followed. It also names damaged
     * snapshots that the replay has done without, and a later step of the clocks that makes the times doubtful. It
     * reads later entries and other histories, to say how many commands the state leaves out.
     */
    public String source()
    {
        final long timeNs = replayer().timeNs();
        final TimesOfDay times = range.timeline().times();
        final long doubtNs = times.doubtNs(Math.min(range.fromIndex(), range.toIndex()), range.toIndex());
        final Moment asked = to.isTime() || null == from ? to : from;
        return "Entry " + range.toIndex() + " is of " + asked.inOwnZone(times.at(range.toIndex(), timeNs)) +
            ", in " + range.timeline().describeLine() +
            (null != from || range.recording() == range.timeline().recordings().getFirst() ? "" :
            ". The line is whole only from entry " + range.recording().firstIndex() + " on") +
            (0 == doubtNs ? "" : ". The members' clocks were set later, so a time of day may be off by " +
            Math.round(doubtNs / 1e9) + " s") +
            damage.stream().map(what -> ". The replay began earlier, since it " + what).collect(Collectors.joining()) +
            LeftOut.describe(range, timelines.all()).stream().map(text -> "\n  " + text).collect(Collectors.joining());
    }

    private Replayer replayer()
    {
        if (null == replayer)
        {
            throw new IllegalStateException("there is no state yet: call run or load first");
        }

        return replayer;
    }

    /** Stops the state machine, and releases the files. */
    @Override
    public void close()
    {
        CloseHelper.closeAll(replayer, timelines);
    }
}
