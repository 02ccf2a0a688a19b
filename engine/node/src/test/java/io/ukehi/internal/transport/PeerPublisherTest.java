package io.ukehi.internal.transport;

import static io.ukehi.internal.raft.Messages.ack;
import static io.ukehi.internal.raft.Messages.append;
import static io.ukehi.internal.raft.Messages.heartbeat;
import static io.ukehi.internal.raft.Messages.repairReply;
import static io.ukehi.internal.raft.Messages.repairRequest;
import static io.ukehi.internal.raft.Messages.timeoutNow;
import static io.ukehi.internal.raft.Messages.voteReply;
import static io.ukehi.internal.raft.Messages.voteRequest;
import static io.ukehi.internal.transport.PeerMessageSamples.CLUSTER_ID;
import static io.ukehi.internal.transport.PeerMessageSamples.FROM_ID;
import static io.ukehi.internal.transport.PeerMessageSamples.GROUP_ID;
import static io.ukehi.internal.transport.PeerMessageSamples.TO_ID;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.aeron.stream.MessageSeal;
import io.ukehi.internal.raft.AckKind;
import io.ukehi.internal.raft.VoteKind;
import java.util.HexFormat;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class PeerPublisherTest
{
    private final PeerMessageSamples.KeepingLink link = new PeerMessageSamples.KeepingLink();
    private final PeerPublisher publisher = new PeerPublisher(CLUSTER_ID, GROUP_ID, FROM_ID, link);

    @Test
    void shouldSendEntriesAndSnapshotsEachTheirOwnWay()
    {
        for (final int template : PeerMessageSamples.TEMPLATES)
        {
            PeerMessageSamples.sendRandom(publisher, template, new Random(template));
            assertEquals(PeerMessageSamples.lane(template), link.lane, "template " + template);
            assertEquals(TO_ID, link.toId);
        }
    }

    @Test
    void shouldHandTheLogItselfToTheLinkWhenAppending()
    {
        final UnsafeBuffer log = new UnsafeBuffer(new byte[100]);
        publisher.send(append(TO_ID, 1, 2, 3, 4, 5).body(log, 8, 64));
        assertSame(log, link.body);
    }

    @Test
    void shouldSendNoSecondPartWhenProbing()
    {
        publisher.send(append(TO_ID, 1, 2, 3, 4, 5));
        assertNull(link.body);
        assertEquals(PeerMessageSamples.APPEND_COVERED, link.message.length);

        publisher.send(append(TO_ID, 1, 2, 3, 4, 5).body(new UnsafeBuffer(new byte[9]), 8, 0));
        assertNull(link.body);
    }

    @Test
    void shouldSayWhatTheLinkSays()
    {
        for (final boolean answer : new boolean[]{true, false})
        {
            link.answer = answer;
            assertEquals(answer, publisher.send(voteRequest(TO_ID, VoteKind.VOTE, 1, 2, 3)));
            assertEquals(answer, publisher.send(voteReply(TO_ID, VoteKind.VOTE, 1, 2, true)));
            assertEquals(answer, publisher.send(append(TO_ID, 1, 2, 3, 4, 5)));
            assertEquals(answer, publisher.send(ack(TO_ID, AckKind.ACCEPTED, 1, 2, 3, 4, 5, 6, 7, 8)));
            assertEquals(answer, publisher.send(heartbeat(TO_ID, 1, 2, 3)));
            assertEquals(answer, publisher.send(timeoutNow(TO_ID, 1)));
            assertEquals(answer, publisher.send(repairRequest(TO_ID, 1, 2, 3, 4)));
            assertEquals(answer, publisher.send(repairReply(TO_ID, 1, 2, 3, new byte[0])));
        }
    }

    @Test
    void shouldKeepTheBytesOfTheProtocol()
    {
        publisher.send(heartbeat(TO_ID, 0x0102_0304L, 5, 6));
        final String expected =
            "4000" + "0500" + "0100" + "0101" + // block of 64 bytes, template 5, schema 1, version 257
            checksum() +
            "03000000" + "8877665544332211" + "01000000" + "02000000" +
            "0403020100000000" + "0500000000000000" + "0600000000000000" +
            "0000000000000000" + "0000000000000000"; // no identity and no run id yet
        assertEquals(expected, HexFormat.of().formatHex(link.message));
    }

    @Test
    void shouldSealOnlyHeaderAndBlockWhenAppending()
    {
        final UnsafeBuffer log = new UnsafeBuffer(new byte[100]);
        publisher.send(append(TO_ID, 1, 2, 3, 4, 5).body(log, 8, 64));
        final MessageSeal seal = new MessageSeal();
        final UnsafeBuffer message = new UnsafeBuffer(link.message);
        assertTrue(seal.isValid(message, 0, PeerMessageSamples.APPEND_COVERED));
        assertFalse(seal.isValid(message, 0, link.message.length));
    }

    private String checksum()
    {
        final UnsafeBuffer copy = new UnsafeBuffer(link.message.clone());
        new MessageSeal().seal(copy, 0, link.message.length);
        return HexFormat.of().formatHex(link.message, 8, 12);
    }
}
