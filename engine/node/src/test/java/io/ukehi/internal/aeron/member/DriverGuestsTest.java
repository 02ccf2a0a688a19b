package io.ukehi.internal.aeron.member;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.status.HeartbeatTimestamp;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersManager;
import org.junit.jupiter.api.Test;

class DriverGuestsTest
{
    private static final int COUNTERS_LENGTH = 64 * 1024;
    private static final long OWN_ID = 3;
    private static final long SECOND_NS = 1_000_000_000L;

    private long commandPosition;

    /** Of older clients, and of plain Aeron clients, a node hears nothing. */
    @Test
    void shouldKnowWhetherClientsUseItsMediaDriverThatDoNotRing()
    {
        final CountersManager counters = new CountersManager(
            new UnsafeBuffer(new byte[COUNTERS_LENGTH * 4]), new UnsafeBuffer(new byte[COUNTERS_LENGTH]));
        counters.allocate("something else", 1);
        addClient(counters, OWN_ID);
        final DriverGuests guests = new DriverGuests(counters, () -> commandPosition, id -> OWN_ID == id);
        guests.areSilent(-SECOND_NS);
        assertFalse(guests.areSilent(0));
        // A command to the driver may come from a client that is not in the list yet.
        commandPosition++;
        assertTrue(guests.areSilent(1));
        assertTrue(guests.areSilent(2));
        assertFalse(guests.areSilent(SECOND_NS + 1));
        final int id = addClient(counters, 7);
        assertTrue(guests.areSilent(2 * SECOND_NS + 1));
        assertFalse(guests.areRinging());
        guests.onRing(7);
        assertTrue(guests.areRinging());
        assertTrue(guests.areSilent(2 * SECOND_NS + 2));
        assertFalse(guests.areSilent(3 * SECOND_NS + 1));
        assertTrue(guests.areRinging());
        addClient(counters, 8);
        assertTrue(guests.areSilent(4 * SECOND_NS + 1));
        counters.free(id);
        assertTrue(guests.areSilent(5 * SECOND_NS + 1));
        assertFalse(guests.areRinging());
    }

    private static int addClient(final CountersManager counters, final long clientId)
    {
        return HeartbeatTimestamp.allocateCounterId(
            new ExpandableArrayBuffer(), "client", HeartbeatTimestamp.HEARTBEAT_TYPE_ID, counters, clientId);
    }
}
