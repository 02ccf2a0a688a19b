package io.ukehi.internal.transport;

import static io.ukehi.internal.transport.PeerMessageSamples.CLUSTER_ID;
import static io.ukehi.internal.transport.PeerMessageSamples.FROM_ID;
import static io.ukehi.internal.transport.PeerMessageSamples.GROUP_ID;
import static io.ukehi.internal.transport.PeerMessageSamples.TEMPLATES;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.codecs.peer.IntroductionDecoder;
import io.ukehi.internal.aeron.stream.DropReason;
import io.ukehi.internal.raft.ClusterVersion;
import io.ukehi.internal.raft.Introduction;
import java.util.Arrays;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Messages of peers with another version. */
class PeerVersionsTest extends PeerMessageTest
{
    private static final int SPEAKER_LENGTH = 16;
    private static final int LATER = ClusterVersion.PRESENT + 1;

    private final PeerMessageSamples.KeepingLink link = new PeerMessageSamples.KeepingLink();
    private final PeerPublisher publisher = new PeerPublisher(CLUSTER_ID, GROUP_ID, FROM_ID, link);

    @Test
    void shouldDropBlocksOfAnotherLengthThanTheirVersionHas()
    {
        for (final int template : TEMPLATES)
        {
            final byte[] message = message(template);
            final int blockLength = shortAt(message, 0);
            expectDrop(DropReason.MALFORMED, patchShort(message.clone(), 0, blockLength - 1));
            expectDrop(DropReason.MALFORMED, patchShort(message.clone(), 0, 0));
            final byte[] longer = Arrays.copyOf(message, HEADER_LENGTH + blockLength + 8);
            expectDrop(DropReason.MALFORMED, patchShort(longer, 0, blockLength + 8));
        }
    }

    @Test
    void shouldReadLaterVersionsThatHaveMoreToSay()
    {
        for (int i = 0; i < 1_000; i++)
        {
            final int template = TEMPLATES[i % TEMPLATES.length];
            final String expected = PeerMessageSamples.sendRandom(publisher, template, random);
            final byte[] later = withLongerBlock(link.message, 1 + random.nextInt(40));
            patchShort(later, VERSION_OFFSET, LATER + random.nextInt(256 - LATER));
            handler.lines.clear();
            adapter.onMessage(new UnsafeBuffer(later), 0, later.length);
            assertEquals(List.of(expected), handler.lines);
        }
        assertEquals(0, drops.total());
    }

    /** As a member that has not been upgraded yet sends them: without the two fields at the end of the block. */
    @Test
    void shouldReadTheFirstVersion()
    {
        publisher.setSenderIds(7, 8);
        for (int i = 0; i < 1_000; i++)
        {
            final String expected = PeerMessageSamples.sendRandom(publisher, TEMPLATES[i % TEMPLATES.length], random);
            final byte[] first = asFirstVersion(link.message);
            handler.lines.clear();
            adapter.onMessage(new UnsafeBuffer(first), 0, first.length);
            assertEquals(List.of(expected), handler.lines);
            assertEquals("0 0", handler.speaker);
        }
        assertEquals(0, drops.total());
    }

    @Test
    void shouldReadIntroductionsWithAndWithoutTheLogOfTheirSender()
    {
        publisher.setSenderIds(7, 8);
        final Introduction own = new Introduction();
        own.logId = 1;
        own.term = 5;
        own.lastIndex = 6;
        own.lastTerm = 4;
        own.isDoubtful = true;
        own.isLogShort = true;
        own.isDiskSlow = true;
        own.address.wrap(new byte[]{'a'});
        publisher.sendIntroduction(PeerMessageSamples.TO_ID, own);
        final int blockLength = IntroductionDecoder.termEncodingOffset();
        final byte[] second = Arrays.copyOf(link.message, HEADER_LENGTH + blockLength + 1);
        second[second.length - 1] = 'a';
        patchShort(patchShort(second, 0, blockLength), VERSION_OFFSET, 2);
        adapter.introductions((fromId, said) -> handler.lines.add(List.of(said.identity, said.runId, said.term,
            said.lastIndex, said.lastTerm, said.isDoubtful, said.isLogShort, said.isDiskSlow) + said.addressText()));

        adapter.onMessage(new UnsafeBuffer(link.message), 0, link.message.length);
        adapter.onMessage(new UnsafeBuffer(second), 0, second.length);

        assertEquals(
            List.of("[7, 8, 5, 6, 4, true, true, true]a", "[7, 8, 0, 0, 0, false, false, false]a"), handler.lines);
    }

    @Test
    void shouldReadAnIntroductionOfTheSixthVersionWithoutRoomForASnapshot()
    {
        final Introduction own = PeerMessageSamples.introduction(1, 0, "a");
        own.snapshotRoom = 5;
        publisher.sendIntroduction(PeerMessageSamples.TO_ID, own);
        final int blockLength = IntroductionDecoder.snapshotRoomEncodingOffset();
        final byte[] sixth = Arrays.copyOf(link.message, HEADER_LENGTH + blockLength + 1);
        sixth[sixth.length - 1] = 'a';
        patchShort(patchShort(sixth, 0, blockLength), VERSION_OFFSET, 6);
        adapter.introductions((fromId, said) -> handler.lines.add(said.snapshotRoom + " " + said.addressText()));

        adapter.onMessage(new UnsafeBuffer(link.message), 0, link.message.length);
        adapter.onMessage(new UnsafeBuffer(sixth), 0, sixth.length);

        assertEquals(List.of("5 a", "0 a"), handler.lines);
    }

    private static byte[] introductionWith(final int timerCapacity, final long replyCapacity)
    {
        final PeerMessageSamples.KeepingLink link = new PeerMessageSamples.KeepingLink();
        final Introduction own = PeerMessageSamples.introduction(1, 0, "a");
        own.timerCapacity = timerCapacity;
        own.replyCapacity = replyCapacity;
        new PeerPublisher(CLUSTER_ID, GROUP_ID, FROM_ID, link).sendIntroduction(PeerMessageSamples.TO_ID, own);
        return link.message;
    }

    @Test
    void shouldReadAnIntroductionOfTheThirdVersionWithoutCapacitiesOfHeap()
    {
        final byte[] fourth = introductionWith(5, 6);
        final int blockLength = IntroductionDecoder.timerCapacityEncodingOffset();
        final byte[] third = Arrays.copyOf(fourth, HEADER_LENGTH + blockLength + 1);
        third[third.length - 1] = 'a';
        patchShort(patchShort(third, 0, blockLength), VERSION_OFFSET, 3);
        adapter.introductions((fromId, said) ->
            handler.lines.add(said.timerCapacity + " " + said.replyCapacity + " " + said.addressText()));

        adapter.onMessage(new UnsafeBuffer(fourth), 0, fourth.length);
        adapter.onMessage(new UnsafeBuffer(third), 0, third.length);

        assertEquals(List.of("5 6 a", "0 0 a"), handler.lines);
    }

    @Test
    void shouldTellTheProtocolAndReadTheFourthWithoutALowestVersion()
    {
        final Introduction own = PeerMessageSamples.introduction(1, 0, "a");
        own.rulesVersion = 3;
        own.lowestRulesVersion = 2;
        new PeerPublisher(CLUSTER_ID, GROUP_ID, FROM_ID, link).sendIntroduction(PeerMessageSamples.TO_ID, own);
        final int blockLength = IntroductionDecoder.lowestRulesVersionEncodingOffset();
        final byte[] fourth = Arrays.copyOf(link.message, HEADER_LENGTH + blockLength + 1);
        fourth[fourth.length - 1] = 'a';
        patchShort(patchShort(fourth, 0, blockLength), VERSION_OFFSET, 4);
        adapter.introductions((fromId, said) ->
            handler.lines.add(said.protocol + ": " + said.lowestRulesVersion + " to " + said.rulesVersion));

        adapter.onMessage(new UnsafeBuffer(link.message), 0, link.message.length);
        adapter.onMessage(new UnsafeBuffer(fourth), 0, fourth.length);

        assertEquals(List.of(ClusterVersion.PRESENT + ": 2 to 3", "4: 0 to 3"), handler.lines);
    }

    @Test
    void shouldDropAnIntroductionWithANegativeCapacity()
    {
        expectDrop(DropReason.MALFORMED, introductionWith(-1, 6));
        expectDrop(DropReason.MALFORMED, introductionWith(5, -1));
    }

    private static byte[] asFirstVersion(final byte[] message)
    {
        final int blockLength = shortAt(message, 0) - SPEAKER_LENGTH;
        final int blockEnd = HEADER_LENGTH + blockLength;
        final byte[] first = Arrays.copyOf(message, message.length - SPEAKER_LENGTH);
        System.arraycopy(message, blockEnd + SPEAKER_LENGTH, first, blockEnd, first.length - blockEnd);
        patchShort(first, 0, blockLength);
        patchShort(first, VERSION_OFFSET, 1);
        return first;
    }

    @Test
    void shouldTellWhoSpeaksAndDropWhatTheRulesDoNotHear()
    {
        publisher.setSenderIds(7, 8);
        for (final int template : TEMPLATES)
        {
            PeerMessageSamples.sendRandom(publisher, template, random);
            adapter.onMessage(new UnsafeBuffer(link.message), 0, link.message.length);
            assertEquals("7 8", handler.speaker);
            handler.isDeaf = true;
            expectDrop(DropReason.UNKNOWN_SENDER, link.message);
            handler.isDeaf = false;
            handler.lines.clear();
        }
    }

    @Test
    void shouldReadLaterVersionsWhoseBlockHasDataBehindIt()
    {
        final byte[] later = Arrays.copyOf(message(5), 8 + 64 + 20);
        patchShort(later, VERSION_OFFSET, LATER);
        adapter.onMessage(new UnsafeBuffer(later), 0, later.length);
        assertEquals(1, handler.lines.size());
    }

    @Test
    void shouldDropVersionsThatCannotBeRead()
    {
        for (final int template : TEMPLATES)
        {
            expectDrop(DropReason.UNSUPPORTED_VERSION, patchShort(message(template), VERSION_OFFSET, 0));
            expectDrop(DropReason.UNSUPPORTED_VERSION, patchShort(message(template), VERSION_OFFSET, 0x100));
            expectDrop(DropReason.UNSUPPORTED_VERSION, patchShort(message(template), VERSION_OFFSET, 0xFFFF));

            final byte[] shorter = patchShort(message(template), VERSION_OFFSET, LATER);
            expectDrop(DropReason.MALFORMED, patchShort(shorter, 0, shortAt(shorter, 0) - 1));
        }
    }

    /** As a later version would send it: more fields at the end of the block, in front of the frames. */
    private byte[] withLongerBlock(final byte[] message, final int extra)
    {
        final int blockLength = shortAt(message, 0);
        final int end = HEADER_LENGTH + blockLength;
        final byte[] longer = new byte[message.length + extra];
        random.nextBytes(longer);
        System.arraycopy(message, 0, longer, 0, end);
        System.arraycopy(message, end, longer, end + extra, message.length - end);
        return patchShort(longer, 0, blockLength + extra);
    }
}
