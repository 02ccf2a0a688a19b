package io.ukehi.internal.archive;

import io.ukehi.internal.archive.link.ArchiveFile;
import io.ukehi.internal.archive.link.ArchiveLink;
import io.ukehi.internal.log.ParentFile;
import io.ukehi.internal.raft.ClockRecord;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Leaves the {@link Notes} of one member in one history, for its {@link Archiver}. Each note is published before the
 * file that it describes, so that a crash between the two never leaves a file without its note.
 */
final class NoteKeeper
{
    private static final long SIGN_OF_LIFE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

    private final ArchiveLink.Member member;
    private final History history;
    private final long identity;
    private final ArchiveLink link;
    private final Admission admission;

    /** The end of the history at the first call of {@link #enter}; null before. */
    private ArchiveFile firstEnd;
    private long nextSignOfLifeNs;
    private boolean hasDeletedDrafts;

    NoteKeeper(final ArchiveLink.Member member, final History history, final long identity, final ArchiveLink link)
    {
        this.member = member;
        this.history = history;
        this.identity = identity;
        this.link = link;
        admission = new Admission(member);
    }

    /**
     * Leaves the notes that a history must have before this member's files, unless the member is a copy.
     *
     * @param hasEnd   tells whether the member has got the last entry of {@code end} since its start.
     * @param isEnding whether the member stops, so that its last sign of life cannot wait.
     */
    void enter(
        final Notes listed,
        final ArchiveFile end,
        final BooleanSupplier hasEnd,
        final boolean isEnding,
        final long nowNs) throws IOException
    {
        Notes notes = listed;
        if (null == firstEnd)
        {
            publish(ArchiveFile.ORIGIN.equals(end) ? List.of() : admission.notesForOriginal(listed));
            notes = new Notes(history.list());
            firstEnd = end;
            nextSignOfLifeNs = nowNs;
        }
        // Copies that were taken one after another get entries from each other which the original has archived.
        final String writer = admission.missingNote(notes, () -> !end.equals(firstEnd) && hasEnd.getAsBoolean());
        if (isRefused())
        {
            return;
        }
        if (!hasDeletedDrafts)
        {
            delete(notes.names().stream().filter(name -> name.startsWith(draftPrefix())).toList());
            hasDeletedDrafts = true;
        }
        if (null != writer)
        {
            publish(List.of(writer));
            delete(notes.writersOf(member.logId()));
        }
        final ParentFile.Parent parent = member.parent();
        if (null != parent && identity != parent.identity() &&
            (null == notes.parent() || notes.branchIndex() < parent.index()))
        {
            publish(null == notes.parent() ? HistoryTree.firstNotesOf(history, parent) : List.of(Notes.nameOf(parent)));
        }
        if (link.hasLeader && end.last() >= link.committedIndex && (isEnding || nowNs - nextSignOfLifeNs >= 0))
        {
            nextSignOfLifeNs = nowNs + SIGN_OF_LIFE_INTERVAL_NS;
            publish(HistoryTree.signsOfLife(history, notes, end.last()));
        }
    }

    /** Whether the last call of {@link #enter} has found that the member is a copy, which must write nothing. */
    boolean isRefused()
    {
        return admission.isRefused();
    }

    IOException refusal()
    {
        return admission.refusal(history);
    }

    /** Leaves the notes for the file of entries that follows {@code end}, and has these records of the clocks. */
    void beforeEntries(final ArchiveFile end, final long lastIndex, final List<ClockRecord> clocks) throws IOException
    {
        if (!link.hasLeader)
        {
            stayGivenUp(end, lastIndex);
        }
        publish(clocks.stream().map(Notes::nameOf).toList());
        publish(ArchiveFile.ORIGIN.equals(end) ? List.of(Notes.nameOfBegin(0)) : List.of());
    }

    /** An old member that returns after a restore may add its last entries. That does not revive its cluster. */
    private void stayGivenUp(final ArchiveFile end, final long lastIndex) throws IOException
    {
        for (final History successor : HistoryTree.successorsOf(history, end.last()))
        {
            try
            {
                publish(successor, Notes.nameOfAfter(identity, lastIndex));
            }
            catch (final IOException ignore)
            {
                // The entries matter more. Without the note, a restore asks which history is meant.
            }
        }
    }

    /** Leaves the notes for a snapshot that lies beyond {@code end}. */
    void beforeGap(final ArchiveFile end, final ArchiveFile snapshot) throws IOException
    {
        // The records of the clocks before this snapshot are lost, so any of that time may have been an outage.
        final ParentFile.Parent parent = member.parent();
        final boolean isInherited = null != parent && snapshot.last() <= parent.index();
        final long offsetNs = isInherited && 0 != parent.offsetNs() ? parent.offsetNs() :
            Math.abs(link.clockOffsetNs) > ClockRecord.TOLERANCE_NS ? link.clockOffsetNs : 0;
        final long outageNs = ArchiveFile.ORIGIN.equals(end) ? snapshot.timeNs() : end.timeNs();
        publish(List.of(Notes.nameOfGap(new ClockRecord(snapshot.last(), snapshot.timeNs(), offsetNs, outageNs))));
        publish(ArchiveFile.ORIGIN.equals(end) ? List.of(Notes.nameOfBegin(snapshot.last())) : List.of());
    }

    /** The name of this run's unfinished file of a kind. The next run deletes what is left under such names. */
    String draftName(final String kind)
    {
        return history.nameOf(draftPrefix() + Long.toHexString(member.runId()) + "-" + kind);
    }

    private String draftPrefix()
    {
        return "draft-" + member.id() + "-";
    }

    private void publish(final List<String> notes) throws IOException
    {
        for (final String note : notes)
        {
            publish(history, note);
        }
    }

    private void publish(final History target, final String note) throws IOException
    {
        try (ArchiveDirectory.Draft empty = history.directory().draft(draftName("note")))
        {
            empty.publish(target.nameOf(note));
        }
    }

    private void delete(final List<String> names) throws IOException
    {
        for (final String name : names)
        {
            history.directory().delete(history.nameOf(name));
        }
    }
}
