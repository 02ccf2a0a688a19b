package io.ukehi.internal.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class MembersTest
{
    private final Members members = new Members(ClientEndpoint.parse("1=ipc,2=b:2", 0, new ArrayList<>()), 0, 0);

    /** The endpoints after a report. */
    private String after(final long index, final String list)
    {
        members.onReport(1, index, list, 0);
        return Arrays.stream(members.all()).map(member -> member.endpoint).toList().toString();
    }

    @Test
    void shouldAddWhoIsNewAndKeepTheIndexesOfAll()
    {
        assertEquals("[1=aeron:ipc, 2=b:2, 4=d:4, 3=c:3]", after(4, "1=a:1,2=b:2,4=d:4,3=c:3"));
        assertEquals("[1=aeron:ipc, 2=b:2, 4=d:4, 3=c:3, 5=e:5]", after(5, "5=e:5"));
        assertEquals(3, members.withId(3).index);
    }

    @Test
    void shouldGoOnLookingWhereAMemberWasConfiguredUntilItMoves()
    {
        assertEquals("[1=aeron:ipc, 2=b:2]", after(4, "1=a:1,2=b:2"));
        assertEquals("[1=aeron:ipc, 2=b:2]", after(5, "1=a:1,2=b:2"));
        assertEquals("[1=a:9, 2=b:2]", after(6, "1=a:9,2=b:2"));
    }

    @Test
    void shouldPassOverWhatIsOlderOrMakesNoSense()
    {
        final String known = after(6, "1=a:1,3=c:3");
        assertEquals(known, after(5, "1=a:7,4=d:4"));
        assertEquals(known, after(7, "rubbish"));
        assertEquals(known, after(8, ""));
    }
}
