package io.ukehi.internal.segment;

import static io.ukehi.internal.segment.RecoveryTable.Answer.ANY;
import static io.ukehi.internal.segment.RecoveryTable.Answer.NO;
import static io.ukehi.internal.segment.RecoveryTable.Answer.YES;

import io.ukehi.log.Durability;
import io.ukehi.log.RecoveryCase;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the {@link RecoveryCase} of a place in a native log, by the bytes there and by three questions. Every
 * combination matches exactly one line of the tables below, which a test checks. Recovery acts by the result, and the
 * tools print it.
 * <p>
 * <b>Vouched for</b>: a durable mark says that this place was durable. <b>Newest</b>: no used segment follows.
 * <b>Synced</b>: the marks can be trusted. They cannot if the log was not fsynced ({@link Durability#ASYNC}) and the
 * machine has restarted, because a mark may have reached the disk before the entries that it covers.
 */
public final class RecoveryTable
{
    /** What recovery may find instead of a segment's header. */
    enum Header
    {
        /** It was never written: zeros, or too short a file of zeros. */
        UNWRITTEN,

        /** A process died while it stored the header. The checksum, its last field, is missing. */
        HALF_STORED,

        /** Magic, version, length or checksum is wrong, or the file is too short for a header. */
        BROKEN,

        /** Valid, but with another sequence or length. */
        MISPLACED,

        /** Valid, but of another log. */
        FOREIGN,

        /** Valid, but it does not continue the segment before it. */
        UNCONNECTED,

        /** Valid, and continues the segment before. */
        VALID
    }

    /** What recovery may find instead of the next frame. */
    enum Place
    {
        /** Nothing, up to the end of the file. */
        ZEROS,

        /** A length that no frame can have. */
        BAD_LENGTH,

        /** A wrong checksum. */
        BAD_CRC,

        /** Unused bytes that are not zero. */
        BAD_PADDING,

        /** An intact frame that does not follow from the one before it. */
        NOT_CHAINED
    }

    /** The answer to a question that a line requires. */
    enum Answer
    {
        YES,
        NO,
        ANY;

        boolean matches(final boolean answer)
        {
            return ANY == this || (YES == this) == answer;
        }
    }

    /** One line: what is found, the three answers, and the row they make. */
    record Line<T>(RecoveryCase row, Set<T> found, Answer vouched, Answer newest, Answer synced)
    {
        boolean matches(final T what, final boolean isVouched, final boolean isNewest, final boolean isSynced)
        {
            return found.contains(what) && vouched.matches(isVouched) && newest.matches(isNewest) &&
                synced.matches(isSynced);
        }
    }

    private static final Set<Header> NOT_WRITTEN = EnumSet.of(Header.UNWRITTEN, Header.HALF_STORED);
    private static final Set<Place> ANYTHING = EnumSet.complementOf(EnumSet.of(Place.ZEROS));

    /** A mark in the same segment vouches for a header. Any byte after a half-stored header vouches for it, too. */
    static final List<Line<Header>> HEADERS = List.of(
        //       row                                found                          vouched newest synced
        new Line<>(RecoveryCase.IN_USE,            EnumSet.of(Header.VALID),       ANY, ANY, ANY),
        new Line<>(RecoveryCase.UNUSED_SEGMENT,    NOT_WRITTEN,                    NO,  YES, ANY),
        new Line<>(RecoveryCase.BAD_HEADER,        NOT_WRITTEN,                    YES, YES, YES),
        new Line<>(RecoveryCase.BAD_HEADER,        NOT_WRITTEN,                    ANY, NO,  YES),
        new Line<>(RecoveryCase.UNFORCED_TAIL,     NOT_WRITTEN,                    YES, YES, NO),
        new Line<>(RecoveryCase.UNFORCED_TAIL,     NOT_WRITTEN,                    ANY, NO,  NO),
        new Line<>(RecoveryCase.BAD_HEADER,        EnumSet.of(Header.BROKEN),      ANY, ANY, ANY),
        new Line<>(RecoveryCase.MISPLACED_SEGMENT, EnumSet.of(Header.MISPLACED),   ANY, ANY, ANY),
        new Line<>(RecoveryCase.FOREIGN_SEGMENT,   EnumSet.of(Header.FOREIGN),     ANY, ANY, ANY),
        new Line<>(RecoveryCase.BROKEN_SEQUENCE,   EnumSet.of(Header.UNCONNECTED), ANY, ANY, YES),
        new Line<>(RecoveryCase.UNFORCED_TAIL,     EnumSet.of(Header.UNCONNECTED), ANY, ANY, NO));

    static final List<Line<Place>> PLACES = List.of(
        //       row                                found                          vouched newest synced
        new Line<>(RecoveryCase.CLEAN_END,         EnumSet.of(Place.ZEROS),        NO,  ANY, ANY),
        new Line<>(RecoveryCase.LOST_FRAMES,       EnumSet.of(Place.ZEROS),        YES, ANY, YES),
        new Line<>(RecoveryCase.UNFORCED_TAIL,     EnumSet.of(Place.ZEROS),        YES, ANY, NO),
        new Line<>(RecoveryCase.TORN_TAIL,         ANYTHING,                       NO,  YES, ANY),
        new Line<>(RecoveryCase.UNFORCED_TAIL,     ANYTHING,                       NO,  NO,  NO),
        new Line<>(RecoveryCase.UNFORCED_TAIL,     ANYTHING,                       YES, ANY, NO),
        new Line<>(RecoveryCase.BAD_LENGTH,        EnumSet.of(Place.BAD_LENGTH),   NO,  NO,  YES),
        new Line<>(RecoveryCase.BAD_LENGTH,        EnumSet.of(Place.BAD_LENGTH),   YES, ANY, YES),
        new Line<>(RecoveryCase.BAD_CRC,           EnumSet.of(Place.BAD_CRC),      NO,  NO,  YES),
        new Line<>(RecoveryCase.BAD_CRC,           EnumSet.of(Place.BAD_CRC),      YES, ANY, YES),
        new Line<>(RecoveryCase.BAD_PADDING,       EnumSet.of(Place.BAD_PADDING),  NO,  NO,  YES),
        new Line<>(RecoveryCase.BAD_PADDING,       EnumSet.of(Place.BAD_PADDING),  YES, ANY, YES),
        new Line<>(RecoveryCase.NOT_CHAINED,       EnumSet.of(Place.NOT_CHAINED),  NO,  NO,  YES),
        new Line<>(RecoveryCase.NOT_CHAINED,       EnumSet.of(Place.NOT_CHAINED),  YES, ANY, YES));

    private RecoveryTable()
    {
    }

    static RecoveryCase of(
        final Header found, final boolean isVouched, final boolean isNewest, final boolean isSynced)
    {
        return find(HEADERS, found, isVouched, isNewest, isSynced);
    }

    static RecoveryCase of(
        final Place found, final boolean isVouched, final boolean isNewest, final boolean isSynced)
    {
        return find(PLACES, found, isVouched, isNewest, isSynced);
    }

    private static <T> RecoveryCase find(
        final List<Line<T>> table,
        final T found,
        final boolean isVouched,
        final boolean isNewest,
        final boolean isSynced)
    {
        for (final Line<T> line : table)
        {
            if (line.matches(found, isVouched, isNewest, isSynced))
            {
                return line.row;
            }
        }
        throw new AssertionError("no row for " + found);
    }
}
