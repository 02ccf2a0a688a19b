package io.ukehi.internal.os;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FreePortsTest
{
    /** Or a socket that is opened to send from sits on a member's port while the member is down. */
    @Test
    void shouldPickNoneThatTheSystemGivesAway()
    {
        final int[] ports = FreePorts.pick(500);
        assertEquals(500, Arrays.stream(ports).distinct().count());
        assertTrue(Arrays.stream(ports).allMatch(port -> port > 1024 && port < 32_768));
    }

    /** Members get their ports one after the other and start together. */
    @Test
    void shouldNotRepeatAPortInALaterCall()
    {
        assertEquals(2_000, IntStream.range(0, 2_000).map(i -> FreePorts.pick()).distinct().count());
    }
}
