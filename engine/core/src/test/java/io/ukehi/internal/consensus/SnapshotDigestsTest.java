package io.ukehi.internal.consensus;

import static io.ukehi.internal.raft.Messages.snapshotDigest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.raft.InMemoryHardState;
import io.ukehi.internal.raft.InMemoryLog;
import io.ukehi.internal.raft.RaftEvents;
import io.ukehi.internal.raft.RecordingSender;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SnapshotDigestsTest
{
    private final List<Long> differences = new ArrayList<>();
    private final RecordingSender sender = new RecordingSender(1);
    private final Raft raft = new Raft(
        new RaftConfig(1, 1, 2, 3), new InMemoryLog(), new InMemoryHardState(), DoubtStore.NONE,
        new io.ukehi.fencing.FencingTokenState(), sender, (role, term, leaderId) -> {}, new RaftEvents()
        {
            @Override
            public void onRefused(final int fromId, final String reason)
            {
                throw new AssertionError(reason);
            }

            @Override
            public void onSnapshotsDiffer(final long index)
            {
                differences.add(index);
            }
        });

    @Test
    void shouldSayNothingWhenStatesAreTheSame()
    {
        raft.step(snapshotDigest(2, 0, 100, 7));
        raft.snapshots().digests().onTaken(100, 7);
        raft.step(snapshotDigest(3, 0, 100, 7));
        raft.step(snapshotDigest(3, 0, 200, 8));
        assertEquals(List.of(), differences);
    }

    @Test
    void shouldBeInDisputeWithOthersThatDifferThoughItHasNoSnapshotItself()
    {
        raft.step(snapshotDigest(3, 0, 200, 8));
        assertFalse(raft.snapshots().digests().isDisputed());
        raft.step(snapshotDigest(2, 0, 200, 9));
        assertTrue(raft.snapshots().digests().isDisputed());
        assertEquals(List.of(200L), differences);
        raft.snapshots().digests().onTaken(200, 9);
        assertFalse(raft.snapshots().digests().isDisputed());
    }

    @Test
    void shouldReportADifferenceWhenNeitherIsThatOfAMajority()
    {
        raft.snapshots().digests().onTaken(100, 7);
        raft.step(snapshotDigest(2, 0, 100, 8));
        assertEquals(List.of(100L), differences);
    }

    @Test
    void shouldEndTheMemberWhoseStateIsNotThatOfTheMajority()
    {
        raft.step(snapshotDigest(2, 0, 100, 8));
        raft.step(snapshotDigest(3, 0, 100, 8));
        final String message =
            assertThrows(IllegalStateException.class, () -> raft.snapshots().digests().onTaken(100, 7)).getMessage();
        assertTrue(message.startsWith("the state of member 1 differs from that of a majority at index 100"), message);
        assertTrue(message.contains("ukehi members replace"), message);
    }

    @Test
    void shouldGoOnWhenAnotherMemberIsTheOneThatDiffers()
    {
        raft.snapshots().digests().onTaken(100, 7);
        raft.step(snapshotDigest(2, 0, 100, 7));
        raft.step(snapshotDigest(3, 0, 100, 8));
        assertEquals(List.of(100L), differences);
    }

    @Test
    void shouldCountAMemberOnceAndStrangersNot()
    {
        raft.step(snapshotDigest(2, 0, 100, 8));
        raft.step(snapshotDigest(2, 0, 100, 8));
        raft.step(snapshotDigest(9, 0, 100, 8));
        raft.snapshots().digests().onTaken(100, 7);
        assertEquals(List.of(100L), differences);
    }

    @Test
    void shouldForgetTheOldestAndNeverTheNewest()
    {
        for (long index = 1; index <= 50; index++)
        {
            raft.step(snapshotDigest(2, 0, index, index));
        }
        raft.step(snapshotDigest(3, 0, 2, 99));
        raft.snapshots().digests().onTaken(2, 5);
        assertEquals(List.of(), differences);
        raft.snapshots().digests().onTaken(50, 5);
        assertEquals(List.of(50L), differences);
    }

    @Test
    void shouldBeInDisputeUntilAMajorityHasOneState()
    {
        raft.step(snapshotDigest(2, 0, 100, 8));
        assertFalse(raft.snapshots().digests().isDisputed());
        raft.snapshots().digests().onTaken(100, 7);
        assertTrue(raft.snapshots().digests().isDisputed());
        raft.step(snapshotDigest(3, 0, 100, 9));
        assertTrue(raft.snapshots().digests().isDisputed());
        raft.snapshots().digests().onTaken(200, 7);
        raft.step(snapshotDigest(2, 0, 200, 6));
        assertTrue(raft.snapshots().digests().isDisputed());
        raft.step(snapshotDigest(3, 0, 200, 7));
        assertFalse(raft.snapshots().digests().isDisputed());
        // Told late, of what is settled.
        raft.step(snapshotDigest(3, 0, 100, 10));
        assertFalse(raft.snapshots().digests().isDisputed());
    }

    @Test
    void shouldEndTheDisputeWhenAMemberWasGivenTheStateOfAnother()
    {
        raft.snapshots().digests().onTaken(100, 7);
        raft.step(snapshotDigest(2, 0, 100, 8));
        assertTrue(raft.snapshots().digests().isDisputed());
        raft.step(snapshotDigest(2, 0, 100, 7));
        assertFalse(raft.snapshots().digests().isDisputed());
    }

    @Test
    void shouldForgetWhatWasComparedBeforeItsStateWasReplaced()
    {
        raft.snapshots().digests().onTaken(100, 7);
        raft.step(snapshotDigest(2, 0, 100, 8));
        raft.snapshots().digests().onLoaded();
        raft.snapshots().digests().onTaken(200, 9);
        assertTrue(raft.snapshots().digests().isDisputed());
        raft.step(snapshotDigest(3, 0, 100, 8));
        raft.step(snapshotDigest(3, 0, 200, 9));
        assertFalse(raft.snapshots().digests().isDisputed());
    }

    @Test
    void shouldTellItsDigestsAgainWithEachIntroduction()
    {
        raft.snapshots().digests().onTaken(100, 7);
        raft.step(snapshotDigest(2, 0, 150, 1));
        raft.snapshots().digests().onTaken(200, 8);
        sender.snapshots().clear();
        raft.introduce(2);
        assertEquals(Set.of("digest 7 at 100 to 2", "digest 8 at 200 to 2"), Set.copyOf(sender.snapshots()));
        sender.snapshots().clear();
        raft.introduce(9);
        assertEquals(List.of(), sender.snapshots());
    }
}
