package io.ukehi.kv;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.raft.InMemoryHardState;
import io.ukehi.internal.raft.InMemoryLog;
import io.ukehi.internal.raft.RecordingSender;
import io.ukehi.internal.replica.IgnoringListener;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.SessionLimits;
import io.ukehi.internal.statemachine.SessionState;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Programs compete for a lock of a real replica, in simulated time. They are cut off, and answers come late. */
class CutOffHoldersTest
{
    private static final long SECOND = 1_000_000_000;
    private static final int HEAD_LENGTH = 24;

    private final UnsafeBuffer name = new UnsafeBuffer(new byte[]{'a'});
    private final UnsafeBuffer command = new UnsafeBuffer(new byte[128]);
    private final KvReplyDecoder reply = new KvReplyDecoder();
    private SplittableRandom random;
    private Replica replica;
    private List<Holder> holders;
    private long timeoutNs;
    private long nowNs;
    private long newestToken;
    private int acquisitions;

    private final class Holder implements LeaderLease.Cluster
    {
        private final int clientId;
        private final LeaderLease lease = new LeaderLease(this, SECOND << random.nextInt(7));
        private final long originNs = random.nextLong();
        private final int ratePercent = random.nextInt(97, 104);
        private long cutUntilNs = SECOND;

        Holder(final int clientId)
        {
            this.clientId = clientId;
        }

        @Override
        public KvLock hold(final KvLock lock, final long leaseNs)
        {
            final boolean isHeld = request(null == lock ?
                KvCodec.encodeAcquire(command, HEAD_LENGTH, name, 0, 1, leaseNs) :
                KvCodec.encodeRenew(command, HEAD_LENGTH, name, 0, 1, lock.token(), leaseNs));
            final KvLock held = isHeld ? new KvLock("a", reply.version(), 0) : null;
            if (isHeld && held.token() > newestToken)
            {
                newestToken = held.token();
                acquisitions++;
            }
            for (int i = 0 == random.nextInt(30) ? random.nextInt(200) : 0; i > 0; i--)
            {
                cycle();
            }
            return held;
        }

        @Override
        public void release(final KvLock lock)
        {
            request(KvCodec.encodeRelease(command, HEAD_LENGTH, name, 0, 1, lock.token()));
        }

        private boolean request(final int length)
        {
            if (nowNs < cutUntilNs || 0 != replica.gate().open(clientId))
            {
                throw new CancellationException();
            }
            final SessionState session = replica.sessions().ofClient(clientId);
            final long sequence = session.lastSequence() + 1;
            command.putLong(0, session.id(), LITTLE_ENDIAN);
            command.putLong(8, sequence, LITTLE_ENDIAN);
            command.putLong(16, sequence, LITTLE_ENDIAN);
            assertTrue(replica.gate().propose(clientId, command, 0, HEAD_LENGTH + length) > 0);
            cycle();
            if (!session.hasReply(sequence))
            {
                throw new CancellationException();
            }
            reply.wrap(session.replyBuffer(), session.replyOffset(sequence), session.replyLength(sequence));
            return KvStatus.OK == reply.status();
        }

        @Override
        public long sessionTimeoutNs()
        {
            return timeoutNs;
        }

        @Override
        public long nanoTime()
        {
            return originNs + nowNs / 100 * ratePercent;
        }

        void act()
        {
            if (0 == random.nextInt(400))
            {
                cutUntilNs = nowNs + random.nextLong(3 * timeoutNs);
            }
            try
            {
                assertEquals(lease.doWork(nanoTime()), lease.isHeld(nanoTime()), "a late answer is no lease");
                if (0 == random.nextInt(500))
                {
                    lease.release();
                }
            }
            catch (final CancellationException ignore)
            {
                // The next call tries again.
            }
        }
    }

    private void cycle()
    {
        nowNs += SECOND / 20;
        replica.onCycle(nowNs, nowNs);
        replica.gate().doWork(nowNs, clientId -> nowNs >= holders.get((int)clientId - 1).cutUntilNs);
        replica.doWork();
        for (final Holder holder : holders)
        {
            assertTrue(!holder.lease.isHeld(holder.nanoTime()) || newestToken == holder.lease.token(), "two holders");
        }
    }

    static IntStream seeds()
    {
        return IntStream.rangeClosed(1, 20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldNeverHaveTwoHolders(final int seed)
    {
        random = new SplittableRandom(seed);
        timeoutNs = random.nextInt(2, 15) * SECOND;
        holders = IntStream.rangeClosed(1, 3).mapToObj(Holder::new).toList();
        replica = new Replica(new RaftConfig(1, 1), new InMemoryLog(),
            new InMemoryHardState(), DoubtStore.NONE, new RecordingSender(1), new KvStateMachine(),
            new ReplicaLimits(100, 100, 100, FencingToken.MAX_PART, new SessionLimits(3, timeoutNs, 4, 1000, 1000)),
            new IgnoringListener());
        replica.start();
        while (nowNs < 600 * SECOND)
        {
            cycle();
            holders.forEach(Holder::act);
        }
        replica.stop();
        assertTrue(acquisitions >= 10, acquisitions + " acquisitions");
    }
}
