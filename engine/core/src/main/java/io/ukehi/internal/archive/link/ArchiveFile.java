package io.ukehi.internal.archive.link;

import io.ukehi.internal.segment.LogTail;
import io.ukehi.internal.snapshot.SnapshotManifest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file of a {@code History}. Its name says all that a member must know to continue after it:
 * <pre>
 *   2030-01-07T14/FIRST-LAST-TIME-CRC.seg    entries, as a segment of the log without marks
 *   LAST-TIME-CRC.backup                     the state after entry LAST, as a backup
 * </pre>
 * The hour, in UTC, is that of TIME. So a member that looks for new files lists only a short directory.
 *
 * @param first  index of the first entry; for a snapshot, that of the entry after it.
 * @param last   index of the last entry.
 * @param timeNs cluster time of that entry.
 * @param crc    CRC32C of that entry's frame.
 */
public record ArchiveFile(long first, long last, long timeNs, int crc)
{
    /** The empty state before entry 1, which needs no file. */
    public static final ArchiveFile ORIGIN = new ArchiveFile(1, 0, 0, 0);

    public static final Comparator<ArchiveFile> BY_FIRST =
        Comparator.comparingLong(ArchiveFile::first).thenComparingLong(ArchiveFile::last);

    private static final Pattern NAME =
        Pattern.compile("(?:([0-8]\\d{18})-)?([0-8]\\d{18})-([0-8]\\d{18})-([0-9a-f]{8})\\.(seg|backup)");
    private static final Pattern HOUR = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\d\\d");
    private static final DateTimeFormatter HOUR_FORMAT =
        DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH", Locale.ROOT).withZone(ZoneOffset.UTC);

    public static ArchiveFile of(final SnapshotManifest snapshot)
    {
        return new ArchiveFile(snapshot.index() + 1, snapshot.index(), snapshot.clusterTimeNs(), snapshot.frameCrc());
    }

    public static ArchiveFile of(final long first, final LogTail last)
    {
        return new ArchiveFile(first, last.index(), last.clusterTimeNs(), last.crc());
    }

    /** Reads a name without its directory; null if it is not that of such a file. */
    public static ArchiveFile parse(final String name)
    {
        final Matcher parts = NAME.matcher(name);
        if (!parts.matches() || null == parts.group(1) == "seg".equals(parts.group(5)))
        {
            return null;
        }
        final long last = Long.parseLong(parts.group(2));

        return new ArchiveFile(null == parts.group(1) ? last + 1 : Long.parseLong(parts.group(1)), last,
            Long.parseLong(parts.group(3)), HexFormat.fromHexDigits(parts.group(4)));
    }

    public static boolean isHour(final String name)
    {
        return HOUR.matcher(name).matches();
    }

    public boolean isSnapshot()
    {
        return first > last;
    }

    public String hour()
    {
        return HOUR_FORMAT.format(Instant.EPOCH.plusNanos(timeNs));
    }

    /** Relative to the directory of its history. */
    public String name()
    {
        final String end = String.format(Locale.ROOT, "%019d-%019d-%08x", last, timeNs, crc);

        return isSnapshot() ? end + ".backup" : String.format(Locale.ROOT, "%s/%019d-%s.seg", hour(), first, end);
    }
}
