package io.ukehi.internal.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.log.LogCursor;
import io.ukehi.internal.log.ParentFile.Parent;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.ClockRecord;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.log.StorageException;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which entry a person's text means, in a history with one entry for each minute. */
class TimelineTest
{
    private static final Clock BERLIN = Clock.fixed(Instant.parse("2030-01-08T15:00:00Z"), ZoneId.of("Europe/Berlin"));

    /** Entry 1 is one minute after the given time. */
    private static Recording recording(final String begin, final long first, final long last)
    {
        final LongUnaryOperator timeOf =
            index -> ChronoUnit.NANOS.between(Instant.EPOCH, Instant.parse(begin).plusSeconds(60 * index));
        final Supplier<Entries> entries = () -> new Entries()
        {
            private long index = first;

            @Override
            public boolean next(final LogCursor run)
            {
                final UnsafeBuffer frame = new UnsafeBuffer(new byte[EntryFrame.HEADER_LENGTH]);
                EntryFrame.putHeader(frame, 0, 0, 1, ++index, 0, timeOf.applyAsLong(index), EntryType.NO_OP, 0);
                run.wrap(frame, 0, frame.capacity(), 1);

                return index <= last;
            }
        };

        return new Recording(List.of(new Recording.Start(first, timeOf.applyAsLong(first), "start", null, entries)),
            null, timeOf.applyAsLong(first), last, timeOf.applyAsLong(last));
    }

    private static Range find(final String from, final String to, final Recording... recordings)
    {
        return find(TimesOfDay.CLUSTER_TIME, from, to, recordings);
    }

    private static Range find(final TimesOfDay times, final String from, final String to, final Recording... recordings)
    {
        final Moment end = Moment.parse(to, BERLIN);

        return Range.find(
            List.of(new Timeline("a", List.of(new Timeline.Part(0, Long.MAX_VALUE)), List.of(recordings),
            List.of(recordings).getLast().lastIndex(), List.of(), times, false)),
            to.equals(from) ? end : null == from ? null : Moment.parse(from, BERLIN), end);
    }

    private static String refusal(final String from, final String to, final Recording... recordings)
    {
        return assertThrows(IllegalArgumentException.class, () -> find(from, to, recordings)).getMessage();
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "61", " 61 ", "14:01", "14:01:59.999", "2:01 PM", "2:01p.m.", "2030-01-08 14:01", "2030/1/8, 14:01",
        "2030-01-08\u00a014:01", "2030-01-08T13:01:00Z", "2030-01-08t13:01z", "13:01 utc", "2030-01-08 15:01:00,5+02",
        "2030-01-08 15:01 +0200", "08:01-05:00", "8:01 am america/new_york", "15:01 UTC+2"})
    void shouldFindTheSameEntryHoweverItIsWritten(final String text)
    {
        assertEquals(61, find(text, text, recording("2030-01-08T12:00:00Z", 1, 100)).toIndex());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "2030-01-08 | 2030-01-08 23:59:59.999", "01/08/2030 14:01 | neither", "-5 | neither",
        "25:01 | no valid time", "2030-02-30 14:01 | no valid time", "14:01 pm | leave out am or pm",
        "14:01 CET | write its zone as", "12:59 | is not covered", "1,001 | covers entries 1 to 100, 2030-01-08T12:01",
        "0 | is not covered", "9999-01-08 14:01 | is not covered"})
    void shouldSayWhyItRefuses(final String text, final String reason)
    {
        final String message = refusal(text, text, recording("2030-01-08T12:00:00Z", 1, 100));

        assertTrue(message.contains(reason), message);
    }

    /** The recording has entries 10 to 80, so a branch from it has an entry's number as its minute. */
    @ParameterizedTest
    @CsvSource({
        "5, 5, false", "10, 10, false", "80, 80, false", "100, 80, false", "100, 100, false",
        "50, 81, true", "50, 9, true", "100, 79, true", "5, 11, true"})
    void shouldTellAnotherLogByTheTimeOfTheBranch(final long index, final long minute, final boolean isOther)
    {
        final String begin = "2030-01-08T12:00:00Z";
        final long timeNs = ChronoUnit.NANOS.between(Instant.EPOCH, Instant.parse(begin).plusSeconds(60 * minute));

        assertEquals(isOther, HistoryTree.isOtherLog(recording(begin, 10, 80), new Parent(1, index, timeNs, 0, 1)));
    }

    /** Entry 3 is alone in its run, begins a longer one, or lies within one. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4})
    void shouldWithholdTheEntryOfAnotherLogAtTheJunction(final int runLength)
    {
        final long[] index = {0};
        final Entries entries = run ->
        {
            final UnsafeBuffer frames = new UnsafeBuffer(new byte[runLength * EntryFrame.HEADER_LENGTH]);
            for (int offset = 0; offset < frames.capacity(); offset += EntryFrame.HEADER_LENGTH)
            {
                index[0]++;
                EntryFrame.putHeader(frames, offset, 0, 1, index[0], 0, index[0], EntryType.NO_OP, 0);
            }
            run.wrap(frames, 0, frames.capacity(), runLength);

            return index[0] <= 4;
        };
        final Recording otherLog =
            new Recording(List.of(new Recording.Start(0, 0, "origin", null, () -> entries)), null, 1, 4, 4);
        final Recording.Start start = otherLog.continuedBy(recording("2030-01-08T12:00:00Z", 3, 10)).startFor(0);
        final List<Long> read = new ArrayList<>();

        final String message =
            assertThrows(StorageException.class, () -> start.forEach(3, entry -> read.add(entry.index()))).getMessage();

        assertTrue(message.contains("does not continue the earlier history"), message);
        assertEquals(List.of(1L, 2L), read);
    }

    @Test
    void shouldPassOverToTheLaterHistoryWhenTheJunctionLiesWithinABlock()
    {
        final Recording later = recording("2030-01-08T12:00:00Z", 3, 10);
        final long timeNs = later.starts().getFirst().timeNs();
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[EntryFrame.HEADER_LENGTH + 24]);
        EntryFrame.putHeader(frame, 0, 24, 1, 1, 0, timeNs, EntryType.COMMAND, 0);
        EntryFrame.putMore(frame, 0, 4);
        final Entries entries = run ->
        {
            run.wrap(frame, 0, frame.capacity(), 5);
            return true;
        };
        final Recording earlier =
            new Recording(List.of(new Recording.Start(0, 0, "origin", null, () -> entries)), null, timeNs, 5, timeNs);

        final List<String> read = new ArrayList<>();
        earlier.continuedBy(later).startFor(0).forEach(5, entry -> read.add(entry.index() + ":" + entry.type()));

        assertEquals(List.of("1:2", "2:2", "3:2", "4:1", "5:1"), read);
    }

    @Test
    void shouldRefuseATimeThatComesTwice()
    {
        final String night = "2030-10-27 02:30";
        final Recording autumn = recording("2030-10-27T00:00:00Z", 1, 2_000);

        assertTrue(refusal(night, night, autumn).contains("more than one time"));
        assertEquals(90, find(night + "+01:00", night + "+01:00", autumn).toIndex());
        assertTrue(refusal("05:00", "05:00", autumn).contains("more than one time"));
    }

    @Test
    void shouldNotTakeYesterdayForATimeAfterTheLastEntry()
    {
        assertTrue(refusal("14:01", "14:01", recording("2030-01-07T12:00:00Z", 1, 1_499)).contains("more than one"));
    }

    @Test
    void shouldNotPassOverAGap()
    {
        final Recording[] parts =
            {recording("2030-01-08T12:00:00Z", 1, 10), recording("2030-01-08T12:00:00Z", 99, 2_000)};

        assertTrue(refusal("50", "50", parts).contains("is not covered"));
        assertTrue(refusal(null, "latest", parts).contains("is not covered"));
        assertTrue(refusal("14:01", "14:01", parts).contains("more than one time"));
        assertEquals(2_000, find("100", "latest", parts).toIndex());
    }

    @Test
    void shouldIncludeBothEndsOfARange()
    {
        final Recording day = recording("2030-01-08T12:00:00Z", 1, 100);
        final Range range = find("14:01", "14:05", day);

        assertEquals(List.of(61L, 65L), List.of(range.fromIndex(), range.toIndex()));
        assertTrue(refusal("14:05", "14:01", day).contains("exchange them"));
    }

    /** The clocks step at an entry of a recording that has begun at 12:00 UTC. */
    private static ClockRecord step(final long index, final long offsetMinutes)
    {
        final Instant time = Instant.parse("2030-01-08T12:00:00Z").plusSeconds(60 * index);
        return new ClockRecord(
            index, ChronoUnit.NANOS.between(Instant.EPOCH, time), TimeUnit.MINUTES.toNanos(offsetMinutes), 0);
    }

    private static String entriesAt(final String time, final ClockRecord... steps)
    {
        try
        {
            final TimesOfDay times = new TimesOfDay(List.of(steps));
            return "" + find(times, time, time, recording("2030-01-08T12:00:00Z", 1, 100)).toIndex();
        }
        catch (final IllegalArgumentException refusal)
        {
            return Pattern.compile("entry (\\d+),").matcher(refusal.getMessage()).results().map(one -> one.group(1))
                .collect(Collectors.joining(" or "));
        }
    }

    /** The clocks are set at entry 50. Before that, a time may mean what they showed or should have shown. */
    @ParameterizedTest
    @CsvSource({
        "20, 13:20:30Z, 60", "20, 12:30:30Z, 10 or 30", "20, 13:00:30Z, 40 or 49",
        "-20, 13:00:30Z, 80", "-20, 12:10:30Z, 10 or 30", "-20, 12:40:30Z, 40 or 60"})
    void shouldGoByTheTimeOfDayWhenTheClocksWereSet(final long minutes, final String time, final String entries)
    {
        assertEquals(entries, entriesAt("2030-01-08T" + time, step(50, minutes)));
    }

    @Test
    void shouldLeaveEarlierTimesAloneWhenAStepIsTakenBack()
    {
        assertEquals("30", entriesAt("2030-01-08T12:30:30Z", step(50, 525_600), step(51, 0)));
    }
}
