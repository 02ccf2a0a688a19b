package io.ukehi.typed;

import io.ukehi.records.Codec;
import io.ukehi.records.MalformedBytesException;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Test;

import static io.ukehi.typed.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MessageTypesTest
{
    record Paid(long cents)
    {
    }

    record Refunded(long cents, String reason)
    {
    }

    private static final Codec<Paid> PAID = Codec.of(Paid.class).lenient();
    private static final Codec<Refunded> REFUNDED = MessageType.numberedCodec(2, Codec.of(Refunded.class)).lenient();

    private static class One extends TypedMachine<Long, Long, Long>
    {
        final MessageType<Paid> paid = messages(1, Paid.class);

        @Override
        protected Long apply(final Long topic, final Context context)
        {
            context.push(context.sessionId(), paid, new Paid(5));
            return context.publish(1, paid, new Paid(5));
        }
    }

    /** Sends a refund on a topic, or to the session for 0. */
    private static class Two extends One
    {
        final MessageType<Refunded> refunded = messages(2, Refunded.class).since(1);

        Two numbered()
        {
            refunded.numbered();
            return this;
        }

        @Override
        protected Long apply(final Long topic, final Context context)
        {
            super.apply(topic, context);
            final Refunded refund = new Refunded(5, "");
            return 0 == topic ?
                context.push(context.sessionId(), refunded, refund) : context.publish(topic, refunded, refund);
        }
    }

    @Test
    void shouldObjectOnlyWhenTwoPlainTypesShareATopicOrASession()
    {
        final TypedTester<Long, Long, Long> tester = TypedTester.of(Two::new);
        tester.apply(2L);
        assertEquals("010a", HexFormat.of().formatHex(tester.untyped().published(2).getFirst()));
        assertFails(() -> tester.apply(1L), "topic 1", "types 1 and 2");
        assertFails(() -> tester.apply(0L), "session", "types 1 and 2");
    }

    @Test
    void shouldDemandANumberOfANewTypeAndForbidOneForAReleasedType()
    {
        final String first = new One().schema().toString();
        final String second = new Two().schema().toString();
        assertTrue(new Two().schema().conflictsWith(first).getFirst().contains("numbered()"));
        assertEquals(List.of(), new Two().numbered().schema().conflictsWith(first));
        assertEquals(List.of(), new Two().schema().conflictsWith(second));
        assertFalse(new Two().numbered().schema().conflictsWith(second).isEmpty());
        assertThrows(IllegalArgumentException.class, () -> new Two().numbered().messages(2, Long.class));
    }

    @Test
    void shouldLetNoOtherCodecReadANumberedMessage()
    {
        final TypedTester<Long, Long, Long> tester = TypedTester.of(() -> new Two().numbered());
        tester.apply(1L);
        tester.apply(0L);
        assertEquals(List.of(new Paid(5), new Paid(5)), tester.published(1, PAID));
        assertEquals(List.of(new Refunded(5, "")), tester.published(1, REFUNDED));
        assertEquals(List.of(new Refunded(5, "")), tester.pushed(REFUNDED));

        final byte[] refund = tester.untyped().pushed().getLast();
        assertEquals("800000000002010a", HexFormat.of().formatHex(refund));
        Stream.of(Paid.class, String.class, Long.class, Boolean.class, Byte.class, Float.class, byte[].class,
            Instant.class, BigDecimal.class, EarlyWritesTest.Status.class, UpgradeTest.Old.Command.class).forEach(
                type -> assertThrows(MalformedBytesException.class, () -> Codec.of(type).lenient().decode(refund)));
        assertThrows(MalformedBytesException.class, () -> MessageType.numberedCodec(3, PAID).decode(refund));
        assertThrows(MalformedBytesException.class, () -> REFUNDED.decode(PAID.encode(new Paid(5))));
    }

    @Test
    void shouldObjectWhenAPlainTypeWouldAcceptANumberedMessage()
    {
        final TypedTester<Long, Long, Long> tester = TypedTester.of(() -> new Two()
        {
            final MessageType<Double> rates = messages(3, Double.class);

            @Override
            protected Long apply(final Long topic, final Context context)
            {
                return super.apply(topic, context) + context.publish(topic, rates, 1.0);
            }
        }.numbered());
        assertFails(() -> tester.apply(2L), "types 2 and 3");
    }

    @Test
    void shouldObjectWhenATypeWithItsOwnCodecMeetsANumberedMessage()
    {
        final TypedTester<Long, Long, Long> tester = TypedTester.of(() -> new Two()
        {
            final MessageType<Byte> flags = messages(3, new Codec<Byte>()
            {
                @Override
                public int encode(final Byte value, final MutableDirectBuffer buffer, final int at, final int version)
                {
                    buffer.putByte(at, value);
                    return 1;
                }

                @Override
                public Byte decode(final DirectBuffer buffer, final int at, final int length, final int version)
                {
                    return buffer.getByte(at);
                }
            });

            @Override
            protected Long apply(final Long topic, final Context context)
            {
                return super.apply(topic, context) + context.publish(topic, flags, (byte)1);
            }
        }.numbered());
        assertFails(() -> tester.apply(2L), "types 2 and 3");
    }
}
