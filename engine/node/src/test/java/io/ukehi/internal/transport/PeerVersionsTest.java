package io.ukehi.internal.transport;

import static io.ukehi.internal.transport.PeerMessageSamples.CLUSTER_ID;
import static io.ukehi.internal.transport.PeerMessageSamples.FROM_ID;
import static io.ukehi.internal.transport.PeerMessageSamples.GROUP_ID;
import static io.ukehi.internal.transport.PeerMessageSamples.TEMPLATES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.codecs.peer.IntroductionDecoder;
import io.ukehi.internal.aeron.stream.DropReason;
import io.ukehi.internal.raft.Introduction;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Messages of peers with another version. */
class PeerVersionsTest extends PeerMessageTest
{
    private static final int VERSION = IntroductionDecoder.SCHEMA_VERSION;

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
    void shouldReadAllThatAnIntroductionSays()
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
        own.limitCauses = 9;
        own.timerCapacity = 10;
        own.replyCapacity = 11;
        own.lowestRulesVersion = 2;
        own.rulesVersion = 3;
        own.address.wrap(new byte[]{'a'});
        publisher.sendIntroduction(PeerMessageSamples.TO_ID, own);
        adapter.introductions((fromId, said) -> handler.lines.add(List.of(said.identity, said.runId, said.term,
            said.lastIndex, said.lastTerm, said.isDoubtful, said.isLogShort, said.isDiskSlow, said.limitCauses,
            said.timerCapacity, said.replyCapacity, said.lowestRulesVersion, said.rulesVersion) + said.addressText()));

        adapter.onMessage(new UnsafeBuffer(link.message), 0, link.message.length);

        assertEquals(List.of("[7, 8, 5, 6, 4, true, true, true, 9, 10, 11, 2, 3]a"), handler.lines);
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
    void shouldDropAnIntroductionWithANegativeCapacity()
    {
        expectDrop(DropReason.MALFORMED, introductionWith(-1, 6));
        expectDrop(DropReason.MALFORMED, introductionWith(5, -1));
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

    private byte[] introductionOf(final long clusterId, final int fromId, final int version)
    {
        new PeerPublisher(clusterId, GROUP_ID, fromId, link)
            .sendIntroduction(PeerMessageSamples.TO_ID, PeerMessageSamples.introduction(1, 0, "host\n:9001"));
        return patchShort(link.message, VERSION_OFFSET, version);
    }

    @Test
    void shouldNameAPeerOfAnotherVersionOnceAMinuteAndHearNothingFromIt()
    {
        final long[] nowNs = {0};
        final List<String> reports = new ArrayList<>();
        adapter.otherVersions(new VersionReports(2, () -> nowNs[0], reports::add))
            .introductions((fromId, said) -> handler.lines.add("introduced"));

        expectDrop(DropReason.UNSUPPORTED_VERSION, introductionOf(CLUSTER_ID, 3, 7));
        nowNs[0] += VersionReports.INTERVAL_NS - 1;
        expectDrop(DropReason.UNSUPPORTED_VERSION, introductionOf(CLUSTER_ID, 3, 7));
        assertEquals(List.of("member 3 at host?:9001 is refused, because it speaks version 7 of the peer protocol, " +
            "and member 2 speaks version " + VERSION + ". Run the same release of Ukehi on all members and clients: " +
            "stop member 3, and upgrade it"), reports);

        expectDrop(DropReason.UNSUPPORTED_VERSION, introductionOf(CLUSTER_ID, 4, VERSION + 1));
        assertTrue(reports.getLast().endsWith("stop member 2, and upgrade it"), reports::toString);
        nowNs[0]++;
        expectDrop(DropReason.UNSUPPORTED_VERSION, introductionOf(CLUSTER_ID, 3, 7));
        assertEquals(3, reports.size());
    }

    @Test
    void shouldNameNobodyForADamagedOrForeignIntroduction()
    {
        final List<String> reports = new ArrayList<>();
        adapter.otherVersions(new VersionReports(2, () -> 0, reports::add));

        expectDrop(DropReason.UNSUPPORTED_VERSION, introductionOf(CLUSTER_ID + 1, 3, 7));
        new PeerPublisher(CLUSTER_ID, GROUP_ID, 3, link)
            .sendIntroduction(PeerMessageSamples.TO_ID + 1, PeerMessageSamples.introduction(1, 0, "host:9001"));
        expectDrop(DropReason.UNSUPPORTED_VERSION, patchShort(link.message, VERSION_OFFSET, 7));
        final byte[] damaged = introductionOf(CLUSTER_ID, 3, VERSION);
        putShort(damaged, VERSION_OFFSET, VERSION ^ 1);
        expectDropAsIs(DropReason.UNSUPPORTED_VERSION, damaged);
        for (final int blockLength : new int[]{0, 0xFFFF})
        {
            expectDrop(DropReason.UNSUPPORTED_VERSION, patchShort(introductionOf(CLUSTER_ID, 3, 7), 0, blockLength));
        }

        assertEquals(List.of(), reports);
    }

    @Test
    void shouldDropEveryOtherVersion()
    {
        for (final int template : TEMPLATES)
        {
            for (final int version : new int[]{0, 1, VERSION - 1, VERSION + 1, 0xFFFF})
            {
                expectDrop(DropReason.UNSUPPORTED_VERSION, patchShort(message(template), VERSION_OFFSET, version));
            }
        }
    }
}
