package io.ukehi.internal.cli.offline;

import io.ukehi.internal.archive.Moment;
import io.ukehi.internal.archive.Range;
import io.ukehi.internal.archive.Recording;
import io.ukehi.internal.http.Json;
import io.ukehi.internal.observe.StateView;
import io.ukehi.internal.statemachine.CommandLayout;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.log.StorageException;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** Shows the operator where a restore cuts the log: the last command that it keeps, and the first that it does not. */
final class RestoreReport
{
    private record Found(long index, long timeNs, byte[] bytes)
    {
    }

    private final ArchivedState state;
    private final Range range;
    private final Moment asked;

    RestoreReport(final ArchivedState state, final Moment asked)
    {
        this.state = state;
        this.range = state.range();
        this.asked = asked;
    }

    /**
     * @param view   decodes commands; null if the operator has named no state machine.
     * @param counts says how many commands of each line the state lacks.
     */
    String describe(final StateView view, final List<String> counts)
    {
        final Found kept = lastKept();
        final Found leftOut = find(state.start(), range.toIndex(), range.recording().lastIndex(), false);
        final List<String> lines = new ArrayList<>();
        lines.add("the state after entry " + range.toIndex() + " of " +
            timeOf(range.toIndex(), state.last().clusterTimeNs()) + ", from " + range.timeline().describeLine());
        lines.add(null != kept ? "the last command is " + describe(kept, view) : null == state.snapshot() ?
            "it has no command yet" : "its last command is in the snapshot at " + state.snapshot().index());
        if (null != leftOut)
        {
            lines.add("the first command left out is " + describe(leftOut, view));
        }
        lines.addAll(counts);
        state.damage().forEach(what -> lines.add("the restore begins at an older state, since it " + what));
        if (null == view)
        {
            lines.add(state.damage().isEmpty() ?
                "--jar or --machine shows typed commands as records, and proves that your build can start here. " +
                "For the store, add --machine " + KvStateMachine.class.getName() :
                "your build may be unable to apply such old entries: prove that it can with --jar or --machine");
        }
        return String.join("\n  ", lines);
    }

    private String describe(final Found command, final StateView view)
    {
        final Object decoded = null == view ? command.bytes : view.command(command.bytes);
        return "entry " + command.index + " of " + timeOf(command.index, command.timeNs) + ", " +
            (decoded instanceof final byte[] bytes ?
            WalDumpCommand.preview(new UnsafeBuffer(bytes)) : Json.of(StepText.plain(decoded)));
    }

    private String timeOf(final long index, final long timeNs)
    {
        return asked.inOwnZone(range.timeline().times().at(index, timeNs));
    }

    private Found lastKept()
    {
        final Recording.Start start = state.start();
        final Found found = find(start, 0, range.toIndex(), true);
        return null != found ? found : find(range.recording().startFor(start.index() - 1), 0, start.index(), true);
    }

    /** The first or the last command after one index and up to another; null if none is known. */
    private static Found find(
        final Recording.Start start, final long afterIndex, final long toIndex, final boolean isLastWanted)
    {
        final Found[] found = {null};
        try
        {
            start.forEach(toIndex, entry ->
            {
                if (entry.index() > afterIndex && CommandLayout.commandOf(entry) instanceof final byte[] bytes)
                {
                    found[0] = new Found(entry.index(), entry.clusterTimeNs(), bytes);
                }
                return isLastWanted || null == found[0];
            });
            return found[0];
        }
        catch (final StorageException ignore)
        {
            // The restore needs no file before its snapshot, or after its moment.
            return null;
        }
    }
}
