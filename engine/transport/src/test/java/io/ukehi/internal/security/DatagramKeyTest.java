package io.ukehi.internal.security;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("compute")
class DatagramKeyTest
{
    private static final byte[] SECRET =
        HexFormat.of().parseHex("000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f");
    private static final byte[] FRAMES = "Ukehi".getBytes(StandardCharsets.US_ASCII);
    private static final int LENGTH = FRAMES.length + DatagramKey.OVERHEAD;

    private final DatagramKey.Sealing sealing = new DatagramKey.Sealing(-2, SECRET);
    private final DatagramKey.Opening opening = new DatagramKey.Opening(-2, SECRET, null);

    DatagramKeyTest() throws GeneralSecurityException
    {
    }

    private UnsafeBuffer seal()
    {
        final UnsafeBuffer datagram = new UnsafeBuffer(new byte[LENGTH]);
        assertTrue(sealing.seal(FRAMES, FRAMES.length, FRAMES.length, datagram));
        return datagram;
    }

    private boolean open(final UnsafeBuffer datagram)
    {
        return opening.open(datagram, LENGTH, new byte[LENGTH], 0, 0);
    }

    /** The bytes in the manual are from OpenSSL. */
    @Test
    void shouldSealTheExampleOfTheManual() throws IOException
    {
        final String page = Files.readString(Repository.ROOT.resolve("src/site/markdown/internals/protocol.md"));
        assertEquals(
            Pattern.compile("(?m)^\\|[^|]+\\| `([0-9a-f]+)` \\|$").matcher(page).results().map(row -> row.group(1))
                .collect(Collectors.joining()),
            HexFormat.of().formatHex(seal().byteArray()));
    }

    @Test
    void shouldOpenNothingAndKeepItsWindowWhenAnyBitIsWrong()
    {
        final UnsafeBuffer datagram = seal();
        for (int bit = 0; bit < LENGTH * Byte.SIZE; bit++)
        {
            final byte[] damaged = datagram.byteArray().clone();
            damaged[bit / Byte.SIZE] ^= (byte)(1 << bit % Byte.SIZE);
            assertFalse(open(new UnsafeBuffer(damaged)), "bit " + bit);
        }
        assertTrue(open(datagram));
        assertFalse(open(datagram));
    }

    @Test
    @Tag("long")
    void shouldOpenEachDatagramOnceInAnyOrderWithinTheWindow()
    {
        final Random random = new Random(1);
        final List<UnsafeBuffer> sent = new ArrayList<>();
        final Set<Long> opened = new HashSet<>();
        long newest = 0;
        for (int round = 0; round < 6_000; round++)
        {
            for (int i = 3_000 == round ? 70_000 : 1 + random.nextInt(20); i > 0; i--)
            {
                sent.add(seal());
            }
            final int age = random.nextInt(Math.min(sent.size(), 1 << random.nextInt(18)));
            final UnsafeBuffer datagram = sent.get(sent.size() - 1 - age);
            final long counter = datagram.getLong(8, LITTLE_ENDIAN);
            assertEquals(sent.size() - age, counter);
            final boolean isFresh = counter / 64 > newest / 64 - 1024 && opened.add(counter);
            assertEquals(isFresh, open(datagram), "counter " + counter + " after " + newest);
            newest = Math.max(newest, counter);
        }
    }

    @Test
    void shouldSealNothingWhenTheKeyIsUsedUp()
    {
        sealing.blocks = DatagramKey.MAX_BLOCKS - 2;
        seal();
        assertFalse(sealing.seal(FRAMES, FRAMES.length, FRAMES.length, new UnsafeBuffer(new byte[LENGTH])));
    }
}
