package io.ukehi.internal.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class GroupNewsTest
{
    private final GroupNews news = new GroupNews();

    /** Otherwise a group with a full window would sleep although there is room again. */
    @Test
    void shouldWakeAGroupUntilTheDriverHasNothingToDo()
    {
        news.onDatagram(GroupStreams.of(2, 100));
        assertEquals(GroupNews.bit(2), news.onCycle(1, 0));
        assertEquals(GroupNews.bit(2), news.onCycle(1, 0));
        assertEquals(0, news.onCycle(0, 0));
        assertEquals(0, news.onCycle(1, 0));
    }

    @Test
    void shouldWakeAllGroupsWhenItIsUnknownWhoIsMeant()
    {
        assertEquals(GroupNews.ALL, news.onCycle(1, 64));
        assertEquals(0, news.onCycle(1, 64));
        news.onDatagram(1_000_000);
        assertEquals(GroupNews.ALL, news.onCycle(1, 64));
    }
}
