package io.ukehi.internal.client.link;

import io.ukehi.codecs.client.ConnectCode;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Arrays;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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

    @Test
    void shouldNoLongerExpectARemovedMemberUnlessAnOperatorHasNamedIt()
    {
        after(4, "1=a:1");
        assertTrue(members.withId(2).isExpected);
        members.configureOnlyFirst();
        after(5, "1=a:1");
        assertFalse(members.withId(2).isExpected);
    }

    /** The endpoints after the configured addresses have answered with these ids, again and again. */
    private static String corrected(final String configured, final int... answeredIds)
    {
        final Members known = new Members(ClientEndpoint.parse(configured, 0, new ArrayList<>()), 0, 0);
        known.onReport(7, 1, "1=a:1,2=b:2,3=c:3", 0);
        for (int i = 0; i < answeredIds.length; i++)
        {
            known.all()[i].answer = ConnectCode.REDIRECT;
            known.all()[i].answeredId = answeredIds[i];
            known.all()[i].identity = 7;
            known.correctIds(0);
        }
        known.correctIds(0);
        assertFalse(known.correctIds(0), "the ids have settled");
        return Arrays.stream(known.all()).filter(member -> member.isExpected).map(member -> "" + member.endpoint)
            .sorted().toList().toString();
    }

    @Test
    void shouldCorrectWrongIdsAndKeepTheConfiguredAddresses()
    {
        assertEquals("[1=a:1, 2=service:9, 3=c:3]", corrected("1=service:9", 2));
        assertEquals("[1=a:1, 2=service:9, 3=c:3]", corrected("9=service:9", 2));
        assertEquals("[1=a:1, 2=service:9, 3=c:3]", corrected("1=service:9,2=service:9,3=service:9", 2, 2, 2));
        assertEquals("[1=y:2, 2=x:1, 3=c:3]", corrected("1=x:1,2=y:2", 2, 1));
        assertEquals("[1=z:3, 2=x:1, 3=y:2]", corrected("1=x:1,2=y:2,3=z:3", 2, 3, 1));
    }

    @Test
    void shouldLeaveAnAddressAloneThatTheClusterItselfHasForTheId()
    {
        assertEquals("[1=a:1, 2=b:2, 3=c:3]", corrected("1=a:1", 2));
    }
}
