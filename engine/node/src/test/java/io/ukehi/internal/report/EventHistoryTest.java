package io.ukehi.internal.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.internal.events.EventLine;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventHistoryTest
{
    private final EventHistory history = new EventHistory();

    @Test
    void shouldTellTheNewestFirstAndCountRepetitions()
    {
        assertEquals(List.of(), history.newest());
        history.add(EventLine.Level.INFO, "one");
        history.add(EventLine.Level.ERROR, "two");
        history.add(EventLine.Level.ERROR, "two");
        history.add(EventLine.Level.INFO, "two");
        assertEquals(List.of("two", "two", "one"), history.newest().stream().map(EventHistory.Event::text).toList());
        assertEquals(List.of(1L, 2L, 1L), history.newest().stream().map(EventHistory.Event::count).toList());
    }

    @Test
    void shouldForgetTheOldestWhenFull()
    {
        for (int i = 0; i < 3 * EventHistory.LENGTH + 5; i++)
        {
            history.add(EventLine.Level.INFO, "event " + i);
        }
        final List<EventHistory.Event> newest = history.newest();
        assertEquals(EventHistory.LENGTH, newest.size());
        assertEquals("event " + (3 * EventHistory.LENGTH + 4), newest.getFirst().text());
        assertEquals("event " + (2 * EventHistory.LENGTH + 5), newest.getLast().text());
    }
}
