package io.ukehi.internal.archive;

import io.ukehi.internal.archive.link.ArchiveLink;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Keeps a copy of a member from continuing the history of its original. Both have the cluster's identity, so a copy
 * that somebody starts for a test would otherwise put the test's commands into the archive of production.
 * <p>
 * Each member leaves a note with the id of its log and its <b>place</b>, a number for its files, its address and
 * its Kubernetes namespace. A member that finds its log at another place is a copy, or has moved. It writes only when
 * one of these has happened:
 * <ul>
 *   <li>Another member has archived an entry that this one has got since its start. So both are in one cluster.</li>
 *   <li>An operator has deleted the note.</li>
 * </ul>
 * Two things escape this: an image of a disk that runs at the same address in the same namespace, and a new member that
 * joins a cluster of copies. Their entries do not continue those of the original, which then reports that.
 * <p>
 * A migration of the volume counts as a move. A pod knows its namespace only if Kubernetes mounts its service account
 * token, as it does by default.
 */
final class Admission
{
    private final ArchiveLink.Member member;
    /** The note of the same log at another place; null if this member may write. */
    private String original;

    Admission(final ArchiveLink.Member member)
    {
        this.member = member;
    }

    private String nameOf(final long place)
    {
        return Notes.nameOfWriter(member.logId(), place);
    }

    /**
     * An original of 0.5.0 has left no note. Its copy knows the original's files only at its first start, so the copy
     * leaves that note then. It names no address.
     */
    List<String> notesForOriginal(final Notes notes)
    {
        final ArchiveLink.Place place = member.place();
        final boolean isCopy =
            0 != place.origin() && 0 != place.formerOrigin() && place.origin() != place.formerOrigin();
        return isCopy && notes.writersOf(member.logId()).isEmpty() ? List.of(nameOf(place.formerOrigin())) : List.of();
    }

    /** Decides by the notes that a history has now, and returns the name of this member's note if that is missing. */
    String missingNote(final Notes notes, final BooleanSupplier isWithWriter)
    {
        final ArchiveLink.Place place = member.place();
        final String own = nameOf(place.origin() ^ place.address().hashCode());
        final List<String> known = notes.writersOf(member.logId());
        final boolean isOriginal = known.contains(own) || known.contains(nameOf(place.origin()));
        original = known.isEmpty() || isOriginal || isWithWriter.getAsBoolean() ? null : known.getFirst();
        return isRefused() || known.contains(own) ? null : own;
    }

    boolean isRefused()
    {
        return null != original;
    }

    IOException refusal(final History history)
    {
        return new IOException("this history belongs to the same member with other files, at another address or in " +
            "another namespace, so this member is a copy or has moved. Give a copy another ukehi.archive.dir, or " +
            "none. If the original will never run again, delete " +
            history.directory().pathOf(history.nameOf(original)));
    }
}
