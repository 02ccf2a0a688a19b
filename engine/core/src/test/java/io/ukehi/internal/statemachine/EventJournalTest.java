package io.ukehi.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.mirror.LogEvent;
import io.ukehi.internal.mirror.SessionNames;
import io.ukehi.internal.observe.EntryRules;
import io.ukehi.internal.os.DirectBuffers;
import io.ukehi.statemachine.ClientIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class EventJournalTest
{
    private static final ClientIdentity LONGEST =
        new ClientIdentity("\n" + "x".repeat(ClientIdentity.MAX_NAME_LENGTH - 1), ClientIdentity.Role.MEMBER);

    /** @param version in force before the event. */
    private record Event(long index, int kind, long id, boolean isAfterCommand, int version)
    {
    }

    private final Random random = new Random(5);
    private final List<Event> events = new ArrayList<>();
    private EventJournal journal = new EventJournal();
    private long index;
    private int version;

    /** Entries of up to 3,000 events, with ids of every size. */
    private void addEntries(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            index += 1 + random.nextInt(300);
            for (int left = 0 == random.nextInt(30) ? random.nextInt(3_000) : 0; left >= 0; left--)
            {
                final boolean isVersion = 0 == random.nextInt(500);
                final Event event = new Event(index, isVersion ? LogEvent.RULES_VERSION : LogEvent.TIMER,
                    isVersion ? version + 1 : random.nextLong() >> random.nextInt(64), random.nextBoolean(), version);
                journal.add(index, event.kind, event.id, event.isAfterCommand);
                events.add(event);
                version += isVersion ? 1 : 0;
            }
        }
    }

    private void assertHasAllFrom(final long fromIndex)
    {
        final EventJournal.Cursor cursor = journal.new Cursor();
        cursor.seek(fromIndex);
        for (final Event event : events.stream().filter(event -> event.index >= fromIndex).toList())
        {
            assertTrue(cursor.isAt(event.index));
            assertEquals(event,
                new Event(event.index, cursor.kind(), cursor.id(), cursor.isAfterCommand(), cursor.rulesVersion()));
            cursor.next();
        }
        assertTrue(cursor.isAt(Long.MAX_VALUE));
        assertEquals(version, cursor.rulesVersion());
    }

    private void restartAt(final long snapshotIndex)
    {
        final byte[] rest = {1, 2, 3};
        final byte[] note = journal.encode(new byte[0], snapshotIndex, rest);
        version = events.stream().filter(event -> event.index > snapshotIndex).mapToInt(Event::version).findFirst()
            .orElse(version);
        events.removeIf(event -> event.index > snapshotIndex);
        index = snapshotIndex;
        journal = new EventJournal();
        journal.reset(snapshotIndex + 1, version, 0, new Sessions());
        final DirectBuffer after = journal.decode(new UnsafeBuffer(note), snapshotIndex);
        assertArrayEquals(rest, DirectBuffers.copyOf(after, 0, after.capacity()));
    }

    @Test
    void shouldFindTheEventsOfAnyIndexWhileItGrowsForgetsAndRestarts()
    {
        for (int round = 0; round < 60; round++)
        {
            addEntries(1 + random.nextInt(40));
            final long from = journal.completeFrom();
            if (0 == round % 3)
            {
                restartAt(random.nextLong(from, index + 1));
                assertEquals(from, journal.completeFrom());
            }
            assertHasAllFrom(from);
            assertHasAllFrom(random.nextLong(from, index + 2));
            journal.forgetBefore(from + (index - from) / 8);
        }
    }

    @Test
    void shouldKeepAMillionTimersAndThenForgetTheOldestEntriesWhole()
    {
        long id = 5_000_000_000_000_001L;
        while (1 == journal.completeFrom())
        {
            index++;
            for (int i = 0; i < 100; i++)
            {
                id += random.nextInt(2_000) - 1_000;
                journal.add(index, LogEvent.TIMER, id, false);
                events.add(new Event(index, LogEvent.TIMER, id, false, 0));
            }
        }
        assertTrue(events.size() > 1_000_000 && journal.completeFrom() < 20, events.size() + " timers");
        addEntries(1_000);
        restartAt(index);
        addEntries(100);
        assertHasAllFrom(journal.completeFrom());
    }

    @Test
    void shouldKnowTheLogRulesOfEachEntryInAnyBlockAndAfterARestart()
    {
        addEntries(100);
        final long oldIndex = index;
        journal.add(++index, LogEvent.LOG_RULES, EntryRules.ID_JUMPS, false);
        addEntries(100);
        final long newIndex = index;
        restartAt(newIndex);

        final EventJournal.Cursor cursor = journal.new Cursor();
        cursor.seek(oldIndex);
        assertEquals(EntryRules.OLD_LOG, cursor.logRules());
        cursor.seek(oldIndex + 2);
        assertEquals(EntryRules.ID_JUMPS, cursor.logRules());
        cursor.seek(newIndex);
        assertEquals(EntryRules.ID_JUMPS, cursor.logRules());
    }

    @Test
    void shouldKnowNothingBelowASnapshotWhoseNoteIsOfAnEarlierRelease()
    {
        final UnsafeBuffer note = new UnsafeBuffer(new byte[32]);
        note.putLong(0, 1);
        journal.reset(101, 0, 0, new Sessions());
        assertSame(note, journal.decode(note, 100));
        assertEquals(101, journal.completeFrom());
    }

    @Test
    void shouldKeepTheNamesOfEndedSessionsOverARestartUntilTheyFillTheirMemory()
    {
        while (1 == journal.completeFrom())
        {
            final SessionState session = new SessionState(++index, 1, 1, 1, 1, 0);
            session.owner = LONGEST;
            session.sender = new SenderState();
            session.sender.claim = new SenderClaim("s".repeat(64), "", 1, 0);
            journal.onOpened(session);
            journal.onRemoved(session, ++index);
        }
        assertFalse(index / 2 < 2_500, index / 2 + " sessions");
        restartAt(index);
        assertEquals(3, journal.completeFrom());
        assertNull(journal.namesOf(1));
        assertNotNull(journal.namesOf(index - 1));
        final byte[] names = journal.namesOf(3);
        assertEquals(
            new SessionNames("s".repeat(64), LONGEST), SessionNames.decode(new UnsafeBuffer(names), 0, names.length));
    }
}
