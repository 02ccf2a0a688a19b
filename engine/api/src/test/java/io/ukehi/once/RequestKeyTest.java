package io.ukehi.once;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class RequestKeyTest
{
    @Test
    void shouldCountBytesAndNotCharacters()
    {
        assertEquals(255, RequestKey.of("\u20ac".repeat(85)).length());
        assertThrows(IllegalArgumentException.class, () -> RequestKey.of("\u20ac".repeat(85) + "x"));
        assertThrows(IllegalArgumentException.class, () -> RequestKey.of(""));
    }

    @Test
    void shouldRefuseATextThatWouldBecomeTheKeyOfAnother()
    {
        assertThrows(IllegalArgumentException.class, () -> RequestKey.of("a\ud83d"));
    }

    @Test
    void shouldNotChangeWithTheCallersArray()
    {
        final byte[] bytes = {'a', 0};
        final RequestKey key = RequestKey.of(bytes);
        bytes[0] = 'b';
        assertEquals(RequestKey.of("a\0"), key);
        assertEquals("0x6100", key.toString());
    }
}
