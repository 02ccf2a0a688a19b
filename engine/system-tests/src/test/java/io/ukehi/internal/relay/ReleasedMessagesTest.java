package io.ukehi.internal.relay;

import io.ukehi.codecs.relay.AnswerEncoder;
import io.ukehi.codecs.relay.CommandEncoder;
import io.ukehi.codecs.relay.CommandOutcome;
import io.ukehi.codecs.relay.ConfirmEncoder;
import io.ukehi.codecs.relay.DetachReason;
import io.ukehi.codecs.relay.DetachedEncoder;
import io.ukehi.codecs.relay.HeartbeatEncoder;
import io.ukehi.codecs.relay.MessageHeaderEncoder;
import io.ukehi.codecs.relay.QueryEncoder;
import io.ukehi.codecs.relay.QueryOutcome;
import io.ukehi.codecs.relay.ReadLevel;
import io.ukehi.codecs.relay.ReplyEncoder;
import io.ukehi.codecs.relay.ResumeEncoder;
import io.ukehi.codecs.relay.ResumedEncoder;
import java.util.HexFormat;
import java.util.function.Function;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * The relay's messages keep the bytes of 0.6.0. Programs have codecs that were generated from that release's schema,
 * whereas the other tests generate both sides from the present one.
 */
class ReleasedMessagesTest
{
    private static final byte[] X = {'x'};

    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[64]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    @Test
    void shouldKeepTheBytesThatAProgramSends()
    {
        new ResumeEncoder().wrapAndApplyHeader(buffer, 0, header)
            .handledNumber(5).commandSessionId(6);
        assertBytes("0c00 0100 0400 0100", "0500000000000000 06000000");

        new ConfirmEncoder().wrapAndApplyHeader(buffer, 0, header)
            .handledNumber(5);
        assertBytes("0800 0200 0400 0100", "0500000000000000");

        new CommandEncoder().wrapAndApplyHeader(buffer, 0, header)
            .number(5).putBytes(X, 0, 1);
        assertBytes("0800 0300 0400 0100", "0500000000000000 01000000 78");

        new QueryEncoder().wrapAndApplyHeader(buffer, 0, header)
            .id(5).maxLagNs(6).level(ReadLevel.STALE).putBytes(X, 0, 1);
        assertBytes("1100 0400 0400 0100", "0500000000000000 0600000000000000 03 01000000 78");
    }

    @Test
    void shouldKeepTheBytesThatTheRelaySends()
    {
        new ResumedEncoder().wrapAndApplyHeader(buffer, 0, header)
            .lastNumber(5).maxCommandLength(6);
        assertBytes("0c00 6500 0400 0100", "0500000000000000 06000000");

        new ReplyEncoder().wrapAndApplyHeader(buffer, 0, header)
            .number(5).index(6).fencingToken(7).outcome(CommandOutcome.FAILED).putBytes(X, 0, 1);
        assertBytes("1900 6600 0400 0100", "0500000000000000 0600000000000000 0700000000000000 01 01000000 78");

        new AnswerEncoder().wrapAndApplyHeader(buffer, 0, header)
            .id(5).index(6).outcome(QueryOutcome.FAILED).putBytes(X, 0, 1);
        assertBytes("1100 6700 0400 0100", "0500000000000000 0600000000000000 02 01000000 78");

        new HeartbeatEncoder().wrapAndApplyHeader(buffer, 0, header)
            .hasCluster((short)1);
        assertBytes("0100 6800 0400 0100", "01");

        new DetachedEncoder().wrapAndApplyHeader(buffer, 0, header)
            .number(5).reason(DetachReason.TOO_LONG).text("x");
        assertBytes("0900 6900 0400 0100", "0500000000000000 06 01000000 78");
    }

    @Test
    void shouldKeepTheCodesOfTheEnumerations()
    {
        assertCodes(ReadLevel::get, "LINEARIZABLE", "LEASE", "FOLLOWER", "STALE");
        assertCodes(CommandOutcome::get, "APPLIED", "FAILED");
        assertCodes(QueryOutcome::get, "ANSWERED", "TRY_AGAIN", "FAILED");
        assertCodes(DetachReason::get, "CLUSTER_LOST", "RELAY_STOPS", "OTHER_PROGRAM", "OTHER_SENDER",
            "UNKNOWN_VERSION", "MALFORMED", "TOO_LONG", "NUMBER_TOO_LOW");
    }

    /** A header has the length of the block, the template, the schema and its version. */
    private void assertBytes(final String headerHex, final String fieldsHex)
    {
        final String expected = (headerHex + fieldsHex).replace(" ", "");
        assertEquals(expected, HexFormat.of().formatHex(buffer.byteArray(), 0, expected.length() / 2));
        buffer.setMemory(0, buffer.capacity(), (byte)-1);
    }

    private static void assertCodes(final Function<Short, Enum<?>> decoder, final String... names)
    {
        for (short code = 0; code < names.length; code++)
        {
            assertEquals(names[code], decoder.apply(code).name());
        }
    }
}
