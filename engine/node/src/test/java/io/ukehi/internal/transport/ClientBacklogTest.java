package io.ukehi.internal.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.QueryCode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class ClientBacklogTest
{
    private final ClientBacklog.QueryRoom room = new ClientBacklog.QueryRoom(1_000);
    private final ClientBacklog backlog = new ClientBacklog(room);

    private static void hold(final ClientBacklog in, final long id, final int length)
    {
        in.hold(id, Consistency.STALE, new UnsafeBuffer(new byte[length]), 0, length);
    }

    @Test
    void shouldHoldOneShortQueryWhenOtherClientsHaveTakenAllRoom()
    {
        hold(new ClientBacklog(room), 1, 1_000);
        hold(backlog, 1, 10);
        hold(backlog, 2, 10);
        assertNotNull(backlog.nextQuery().query());
        assertEquals(QueryCode.REJECTED_BACK_PRESSURED, backlog.nextQuery().code());
    }

    @Test
    void shouldKeepThePlaceAndTheAgeOfAQueryThatIsHeldAgain()
    {
        hold(backlog, 1, 10);
        hold(backlog, 2, 10);
        room.nowNs = ClientBacklog.HOLD_TIMEOUT_NS - 1;
        hold(backlog, backlog.nextQuery().correlationId(), 10);
        room.nowNs++;
        final ClientBacklog.Query next = backlog.nextQuery();
        assertEquals(1, next.correlationId());
        assertEquals(QueryCode.REJECTED_BACK_PRESSURED, next.code());
    }
}
