package io.ukehi.internal.client.session;

import io.ukehi.codecs.client.CommandKind;
import io.ukehi.codecs.client.CommandRecordDecoder;
import io.ukehi.internal.client.link.CommandMessage;
import io.ukehi.internal.client.link.RequestPublisher;
import io.ukehi.internal.client.link.SentBlock;
import io.ukehi.internal.connection.MessagePacking;
import io.ukehi.once.RequestKey;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("compute")
class CommandWindowTest
{
    private static final long SESSION = 5;
    private static final UnsafeBuffer BYTES = new UnsafeBuffer(new byte[300_000]);
    private static final int ONE = CommandRecordDecoder.BLOCK_LENGTH + 8;

    private final CommandMessage message = new CommandMessage();

    private static void add(final CommandWindow window, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            window.add(SESSION, CommandHead.PLAIN, BYTES, 0, 8);
        }
    }

    private static MessagePacking upTo(final int recordsLength)
    {
        final MessagePacking packing = new MessagePacking();
        packing.fit(RequestPublisher.COMMANDS_OFFSET + recordsLength, 0);
        return packing;
    }

    private static MessagePacking grown()
    {
        final MessagePacking packing = new MessagePacking();
        packing.fit(1376, 1 << 20);
        return packing;
    }

    private List<SentBlock> take(final CommandWindow window, final MessagePacking packing)
    {
        window.take(message, packing);
        return SentBlock.of(message);
    }

    @Test
    void shouldFormABlockOfEachKindAndSendRequestsAndLongCommandsAlone()
    {
        final CommandWindow window = new CommandWindow(2048, 1_000_000);
        final RequestKey key = RequestKey.of(new byte[]{7});
        for (final CommandHead head : List.of(CommandHead.PLAIN, CommandHead.of(key), CommandHead.of(3),
            CommandHead.NEXT_NUMBER, CommandHead.settling(key, null), CommandHead.removing("a")))
        {
            window.add(SESSION, head, BYTES, 0, 0);
            window.add(SESSION, head, BYTES, 0, 0);
        }
        assertEquals("[PLAIN 1+2, KEYED 3+2, NUMBERED 5+2, NEXT_NUMBER 7+2, SETTLE 9+1, SETTLE 10+1, " +
            "REMOVE_SENDER 11+1, REMOVE_SENDER 12+1]", take(window, grown()).toString());
        for (final int length : new int[]{1, 2304, 2305, 1})
        {
            window.add(SESSION, CommandHead.PLAIN, BYTES, 0, length);
        }
        add(window, 1024);
        assertEquals("[PLAIN 13+2]", take(window, grown()).toString());
        assertEquals("[PLAIN 15+1, PLAIN 16+1024, PLAIN 1040+1]", take(window, grown()).toString());
    }

    @Test
    void shouldPadOnlyAFullMessageToWholeDatagrams()
    {
        final CommandWindow window = new CommandWindow(64, 1_000_000);
        for (int i = 0; i < 20; i++)
        {
            window.add(SESSION, CommandHead.PLAIN, BYTES, 0, 999);
        }
        assertEquals("[PLAIN 1+16]", take(window, grown()).toString());
        assertEquals(12 * 1376, message.length());
        assertEquals("[PLAIN 17+4]", take(window, grown()).toString());
        assertEquals(RequestPublisher.COMMANDS_OFFSET + ONE + 4 * 1000, message.length());
    }

    @Test
    void shouldSendWithdrawnKeysAsTheNumberZeroInTheNextSession()
    {
        final CommandWindow window = new CommandWindow(8, 1_000_000);
        window.add(SESSION, CommandHead.of(RequestKey.of(new byte[]{7})), BYTES, 0, 0);
        window.add(SESSION, CommandHead.of(RequestKey.of(new byte[]{8})), BYTES, 0, 9);
        take(window, grown());
        window.withdrawKeys();
        window.moveTo(SESSION + 1);
        final SentBlock block = take(window, grown()).getFirst();
        assertEquals("NUMBERED 1+2", block.toString());
        assertEquals(SESSION + 1, block.sessionId());
        assertArrayEquals(new byte[][]{new byte[8], new byte[11]}, block.bodies().toArray());
    }

    @Test
    void shouldWriteOnlyTheLatestKeyOrNumberWhenAHeadIsReused()
    {
        final CommandHead head = CommandHead.reusable();
        assertWritten(head.key(RequestKey.of(new byte[]{7, 8, 9})), CommandKind.KEYED, new byte[]{3, 7, 8, 9});
        assertWritten(head.number(0x0102), CommandKind.NUMBERED, new byte[]{2, 1, 0, 0, 0, 0, 0, 0});
        assertWritten(head.key(new UnsafeBuffer(new byte[]{4, 5, 6}), 1, 2), CommandKind.KEYED, new byte[]{2, 5, 6});
        assertEquals(0, head.number());
    }

    private void assertWritten(final CommandHead head, final CommandKind kind, final byte[] bytes)
    {
        final CommandWindow window = new CommandWindow(8, 1_000_000);
        window.add(SESSION, head, BYTES, 0, 0);
        final SentBlock block = take(window, grown()).getFirst();
        assertEquals(kind, block.kind());
        assertArrayEquals(bytes, block.bodies().getFirst());
    }

    @Test
    void shouldSendEverythingUnansweredAgainInOrder()
    {
        final CommandWindow window = new CommandWindow(8, 1_000_000);
        add(window, 4);
        for (int i = 1; i <= 4; i++)
        {
            assertEquals(i, window.due());
            assertEquals("[PLAIN " + i + "+1]", take(window, upTo(ONE + 15)).toString());
        }
        assertEquals(0, window.due());
        window.backTo(3);
        assertEquals(3, window.due());
        assertTrue(window.remove(2));
        window.rewind();
        assertEquals(1, window.due());
        assertEquals("[PLAIN 1+1]", take(window, upTo(1000)).toString(), "the next one is answered");
        assertEquals(3, window.due());
        assertEquals("[PLAIN 3+2]", take(window, upTo(ONE + 16)).toString());
        window.backTo(4);
        assertTrue(window.remove(4));
        assertEquals(0, window.due());
        assertEquals(1, window.firstUnanswered());
        assertTrue(window.remove(1));
        assertEquals(3, window.firstUnanswered());
        assertFalse(window.remove(1));
        assertFalse(window.remove(5));
        assertEquals(1, window.size());
    }

    @Test
    void shouldHaveRoomForNoMoreThanItMay()
    {
        final CommandWindow window = new CommandWindow(3, 1_000_000);
        assertEquals(3, window.room(10));
        add(window, 3);
        assertEquals(0, window.room(10));
        window.remove(2);
        assertEquals(0, window.room(10), "the first one is still to be sent again");
        window.remove(1);
        assertEquals(2, window.room(10));
        assertEquals(0, window.room(1), "the cluster takes fewer");
    }

    @Test
    void shouldTakeOneCommandWhateverItsLengthAndNoMoreBytesThanItMay()
    {
        final CommandWindow window = new CommandWindow(100, 256 * 1024);
        assertTrue(window.fits(300_000));
        window.add(SESSION, CommandHead.PLAIN, BYTES, 0, 300_000);
        int count = 1;
        while (window.fits(60_000))
        {
            window.add(SESSION, CommandHead.PLAIN, BYTES, 0, 60_000);
            count++;
        }
        assertTrue(count < 6, "taken " + count);
    }

    @Test
    void shouldExpireEachOnceWhenItHasWaitedForTheTimeoutAndNotBefore()
    {
        final CommandWindow window = new CommandWindow(4, 1_000_000);
        assertEquals(0, window.pollExpired(Long.MAX_VALUE, 10));
        // The clock may be anywhere, and wrap.
        add(window, 1);
        assertEquals(0, window.pollExpired(Long.MAX_VALUE - 4, 10));
        add(window, 1);
        assertEquals(0, window.pollExpired(Long.MIN_VALUE + 4, 10));
        assertEquals(1, window.pollExpired(Long.MIN_VALUE + 5, 10));
        assertEquals(0, window.pollExpired(Long.MIN_VALUE + 13, 10));
        assertEquals(2, window.pollExpired(Long.MIN_VALUE + 14, 10));
        assertEquals(0, window.pollExpired(Long.MIN_VALUE + 14, 10));
    }

    /** Beside a map, which cannot be wrong. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    @Tag("long")
    void shouldSendTheRecordsOfAllCommandsThatHaveNotEnded(final long seed)
    {
        final Random random = new Random(seed);
        final CommandWindow window = new CommandWindow(64, 1024 * 1024);
        final TreeMap<Long, byte[]> model = new TreeMap<>();
        for (int i = 0; i < 10_000; i++)
        {
            final int length = random.nextInt(10) > 0 ? random.nextInt(200) : random.nextInt(40_000);
            if (random.nextBoolean() && window.room(64) > 0 && window.fits(length))
            {
                final byte[] command = new byte[length];
                random.nextBytes(command);
                model.put(window.next(), command);
                window.add(SESSION, CommandHead.PLAIN, new UnsafeBuffer(command), 0, length);
            }
            else if (!model.isEmpty())
            {
                final long first = model.firstKey();
                final long sequence = first + random.nextInt((int)(model.lastKey() - first + 1));
                assertEquals(null != model.remove(sequence), window.remove(sequence));
            }
            assertEquals(model.size(), window.size());
            assertEquals(model.isEmpty() ? window.next() : model.firstKey(), window.firstUnanswered());
            if (0 == i % 50)
            {
                window.rewind();
                final TreeMap<Long, byte[]> sent = new TreeMap<>();
                for (long first = window.due(); 0 != first; first = window.due())
                {
                    decode(window, take(window, upTo(1400)), sent);
                    assertTrue(message.length() <= RequestPublisher.COMMANDS_OFFSET + 1400 || sent.lastKey() == first,
                        "only a single command may be longer");
                }
                assertEquals(model.keySet(), sent.keySet());
                model.forEach((sequence, command) -> assertArrayEquals(command, sent.get(sequence)));
            }
        }
    }

    private static void decode(
        final CommandWindow window, final List<SentBlock> blocks, final TreeMap<Long, byte[]> commands)
    {
        for (final SentBlock block : blocks)
        {
            assertEquals(SESSION, block.sessionId());
            assertEquals(window.firstUnanswered(), block.firstUnanswered());
            for (int i = 0; i < block.bodies().size(); i++)
            {
                assertNull(commands.put(block.sequence() + i, block.bodies().get(i)));
            }
        }
    }
}
