package io.ukehi.testkit;

import io.ukehi.once.RequestKey;
import io.ukehi.once.Sender;
import io.ukehi.once.Settlement;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("compute")
class TesterKeysAndNamesTest
{
    private static final RequestKey KEY = RequestKey.of("k");
    private static final byte[] ONE = {1};

    private final StateMachineTester<Sum> tester = new StateMachineTester<>(Sum::new);

    /** Adds the first byte of each command, and replies with the sum. */
    private static final class Sum implements StateMachine
    {
        private final UnsafeBuffer sum = new UnsafeBuffer(new byte[1]);

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            sum.putByte(0, (byte)(sum.getByte(0) + buffer.getByte(offset)));
            reply.put(sum, 0, 1);
        }

        @Override
        public SnapshotTask onTakeSnapshot()
        {
            final UnsafeBuffer frozen = new UnsafeBuffer(sum.byteArray().clone());
            return writer -> writer.write(frozen, 0, 1);
        }

        @Override
        public SnapshotLoader onLoadSnapshot()
        {
            return (buffer, offset, length) -> sum.putByte(0, buffer.getByte(offset));
        }
    }

    @Test
    @Tag("long")
    void shouldKeepAKeyThroughASnapshotUntilItsRetentionHasEnded()
    {
        final Instant sent = tester.now();
        assertFalse(tester.apply(KEY, ONE).isRepeated());
        assertEquals(new Settlement.NeverApplied(), tester.settle(RequestKey.of("lost"), sent));
        assertTrue(tester.restart());
        tester.advance(Duration.ofMinutes(59));

        assertTrue(tester.apply(KEY, ONE).isRepeated());
        assertThrows(IllegalStateException.class, () -> tester.apply(KEY, new byte[]{2}));
        assertThrows(IllegalStateException.class, () -> tester.apply(RequestKey.of("lost"), ONE));
        assertArrayEquals(ONE, assertInstanceOf(Settlement.Applied.class, tester.settle(KEY)).reply());

        tester.advance(Duration.ofMinutes(2));
        assertEquals(new Settlement.Forgotten(), tester.settle(KEY, sent));
        tester.restart();
        assertEquals(new Settlement.Forgotten(), tester.settle(RequestKey.of("old"), sent));
        assertEquals(new Settlement.NeverApplied(), tester.settle(RequestKey.of("new"), tester.now()));
        assertArrayEquals(new byte[]{2}, tester.apply(ONE));
    }

    @Test
    void shouldCallAKeyWithoutATimeNeverAppliedOnlyWhileNoAppliedKeyIsForgotten()
    {
        final RequestKey recent = RequestKey.of("recent");
        assertEquals(new Settlement.NeverApplied(), tester.settle(RequestKey.of("barred")));
        tester.advance(Duration.ofHours(2));
        assertEquals(new Settlement.NeverApplied(), tester.settle(RequestKey.of("after a forgotten bar")));

        final Instant sent = tester.now();
        tester.apply(KEY, ONE);
        tester.advance(Duration.ofHours(3));
        assertEquals(new Settlement.Forgotten(), tester.settle(KEY));
        assertEquals(new Settlement.Forgotten(), tester.settle(recent));

        tester.restart();
        assertEquals(new Settlement.Forgotten(), tester.settle(KEY, sent));
        assertEquals(new Settlement.NeverApplied(), tester.settle(recent, tester.now()));
        assertThrows(IllegalStateException.class, () -> tester.apply(recent, ONE));
    }

    @Test
    void shouldKeepAKeyBarredWhenItCanNoLongerProveThatItWasNeverApplied()
    {
        tester.apply(RequestKey.of("old"), ONE);
        tester.advance(Duration.ofHours(2));
        final Instant sent = tester.now();
        tester.apply(RequestKey.of("as old as the key"), ONE);
        tester.advance(Duration.ofMinutes(30));
        assertEquals(new Settlement.Forgotten(), tester.settle(KEY));
        assertEquals(new Settlement.NeverApplied(), tester.settle(KEY, sent));

        tester.advance(Duration.ofMinutes(45));
        assertEquals(new Settlement.Forgotten(), tester.settle(KEY, sent));
        assertThrows(IllegalStateException.class, () -> tester.apply(KEY, ONE));
    }

    @Test
    void shouldTellASuccessorTheLastNumberAndTheNewestReplyAfterASnapshot()
    {
        assertThrows(IllegalStateException.class, () -> tester.apply(1, ONE));
        assertEquals(0, tester.sender("a").lastApplied());
        tester.apply(5, ONE);
        tester.apply(9, ONE);
        tester.sender("b");
        tester.apply(1, ONE);
        tester.restart();
        assertThrows(IllegalStateException.class, () -> tester.apply(1, ONE));

        final Sender again = tester.sender("a");
        assertEquals(9, again.lastApplied());
        assertEquals(List.of("9: 2"),
            again.newestReplies().stream().map(kept -> kept.number() + ": " + kept.reply()[0]).toList());
        assertArrayEquals(new byte[]{4}, tester.apply(10, ONE));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "two words", "caf\u00e9"})
    void shouldRefuseANameThatNoSenderMayHave(final String name)
    {
        assertThrows(IllegalArgumentException.class, () -> tester.sender(name));
    }
}
