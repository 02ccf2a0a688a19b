package io.ukehi.internal.aeron.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.internal.aeron.stream.GroupStreams;
import org.junit.jupiter.api.Test;

class ReadyGroupsTest
{
    private final ReadyGroups news = new ReadyGroups();

    /** Otherwise a group with a full window would sleep although there is room again. */
    @Test
    void shouldWakeAGroupUntilTheDriverHasNothingToDo()
    {
        news.onDatagram(GroupStreams.of(2, 100));
        assertEquals(ReadyGroups.bit(2), news.onCycle(1, 0));
        assertEquals(ReadyGroups.bit(2), news.onCycle(1, 0));
        assertEquals(0, news.onCycle(0, 0));
        assertEquals(0, news.onCycle(1, 0));
    }

    @Test
    void shouldWakeAllGroupsWhenItIsUnknownWhoIsMeant()
    {
        assertEquals(ReadyGroups.ALL, news.onCycle(1, 64));
        assertEquals(0, news.onCycle(1, 64));
        news.onDatagram(1_000_000);
        assertEquals(ReadyGroups.ALL, news.onCycle(1, 64));
    }
}
