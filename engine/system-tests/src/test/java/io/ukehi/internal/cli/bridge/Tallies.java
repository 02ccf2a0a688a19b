package io.ukehi.internal.cli.bridge;

import io.aeron.DirectBufferVector;
import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.ClusterException;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.BufferClaim;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.agrona.concurrent.UnsafeBuffer;

/** Variants of a {@link Tally}. A check takes seconds, so some have several faults that do not hide each other. */
final class Tallies
{
    private Tallies()
    {
    }

    /** Tells all sessions of each message, by a list of its own that it does not rebuild. */
    static class Broadcasting extends Tally
    {
        final List<ClientSession> sessions = new ArrayList<>();

        @Override
        public void onSessionOpen(final ClientSession session, final long time)
        {
            sessions.add(session);
        }

        @Override
        public void onSessionClose(final ClientSession session, final long time, final CloseReason reason)
        {
            sessions.remove(session);
        }

        @Override
        void answer(final ClientSession session)
        {
            sessions.forEach(super::answer);
        }
    }

    /** Writes the same messages on all members, but in an order of its own on one of them. */
    static final class Unordered extends Broadcasting
    {
        @Override
        void load(final String saved)
        {
            count = Math.max(count, Long.parseLong(saved));
        }

        @Override
        public void onTakeSnapshot(final ExclusivePublication publication)
        {
            write(publication, Long.toString(0 == cluster.memberId() ? count : 0));
            write(publication, Long.toString(0 == cluster.memberId() ? 0 : count));
        }
    }

    /** Is correct, and uses all ways to send, timers, messages to itself and principals. */
    static class Good extends Broadcasting
    {
        @Override
        public void onStart(final Cluster host, final Image snapshot)
        {
            super.onStart(host, snapshot);
            sessions.addAll(host.clientSessions());
        }

        @Override
        void answer(final ClientSession session)
        {
            super.answer(session);
            if (!RecordedCluster.PRINCIPAL.equals(new String(session.encodedPrincipal(), StandardCharsets.US_ASCII)))
            {
                throw new IllegalStateException("the principal is lost");
            }
            final BufferClaim claim = new BufferClaim();
            session.tryClaim(Long.BYTES, claim);
            claim.buffer().putLong(claim.offset() + AeronCluster.SESSION_HEADER_LENGTH, count);
            claim.commit();
            session.offer(new DirectBufferVector[]{null, new DirectBufferVector(ascii("vector"), 0, 6)});
            cluster.scheduleTimer(count, cluster.time() + 1);
            cluster.offer(ascii("own"), 0, 3);
        }
    }

    /** Throws unless it has begun with the state after the first third of the recorded messages. */
    static final class Imported extends Good
    {
        @Override
        void answer(final ClientSession session)
        {
            if (count <= RecordedCluster.MESSAGE_COUNT / 3 || count > RecordedCluster.MESSAGE_COUNT)
            {
                throw new IllegalStateException("the count is " + count);
            }
            super.answer(session);
        }
    }

    /** Its snapshot lacks a sum, and it forgets its sessions. */
    static final class Forgetful extends Broadcasting
    {
        private long sum;

        @Override
        void answer(final ClientSession session)
        {
            sum += count;
            sessions.forEach(each -> send(each, "sum " + sum));
        }
    }

    /** Its snapshot lacks a sum that only the leader tells. Only the leader sets timers, by its own clock. */
    static final class ForgetfulLeader extends Tally
    {
        private long sum;

        @Override
        void answer(final ClientSession session)
        {
            sum += count;
            if (isLeader())
            {
                send(session, "-".repeat(100) + " sum " + sum);
                cluster.scheduleTimer(1, System.currentTimeMillis() + 3_600_000);
            }
        }
    }

    /** Its snapshot lacks a number that only the leader uses, in a message to itself. */
    static final class Numbering extends Tally
    {
        private long nextId;

        @Override
        void answer(final ClientSession session)
        {
            super.answer(session);
            final String id = "id " + nextId++;
            if (isLeader())
            {
                cluster.offer(ascii(id), 0, id.length());
            }
        }
    }

    /** Answers on all members, but adds something as leader only in the first phase, before any restore. */
    static final class EarlyLeader extends Tally
    {
        @Override
        void answer(final ClientSession session)
        {
            super.answer(session);
            if (isLeader() && count < 10)
            {
                send(session, "welcome");
            }
        }
    }

    /** Is correct, but serves its sessions in its own order, sets a timer after each start, and gets a warning. */
    static final class Harmless extends Broadcasting
    {
        private boolean isArmed;

        @Override
        public void onStart(final Cluster host, final Image snapshot)
        {
            super.onStart(host, snapshot);
            sessions.addAll(host.clientSessions());
        }

        @Override
        void answer(final ClientSession session)
        {
            (0 == cluster.memberId() ? sessions : sessions.reversed()).forEach(each -> send(each, "count " + count));
            if (!isArmed)
            {
                isArmed = cluster.scheduleTimer(1, cluster.time() + 3_600_000);
                cluster.context().errorHandler().onError(new ClusterException("many", AeronException.Category.WARN));
            }
        }
    }

    /** Hides its exits, and fails at a change of its role only after a restore. */
    static final class Secretive extends Tally
    {
        private boolean isRestored;

        @Override
        void load(final String saved)
        {
            super.load(saved);
            isRestored = true;
        }

        @Override
        void answer(final ClientSession session)
        {
            super.answer(session);
            if (1 == count)
            {
                CompletableFuture.runAsync(() -> System.exit(4), task -> new Thread(task, "own").start())
                    .exceptionally(thrown -> null).join();
                try
                {
                    System.exit(3);
                }
                catch (final Exception ignore)
                {
                    // As a service does that guards its whole callback.
                }
            }
        }

        @Override
        public void onRoleChange(final Cluster.Role role)
        {
            if (isRestored)
            {
                throw new IllegalStateException("no \u001b[2Jlistener\r\u009b");
            }
        }
    }

    /** Closes the first session when its further messages are on their way. */
    static final class Closing extends Tally
    {
        @Override
        void answer(final ClientSession session)
        {
            super.answer(session);
            if (1 == count)
            {
                session.close();
            }
        }
    }

    /** Answers correctly after a restore, but then throws, because it has not loaded all of its snapshot. */
    static final class HalfLoaded extends Tally
    {
        private long first = -1;

        @Override
        void answer(final ClientSession session)
        {
            super.answer(session);
            first = 1 == count ? cluster.time() : first;
            if (first < 0)
            {
                throw new IllegalStateException("there is no first message");
            }
        }

        @Override
        void load(final String saved)
        {
            super.load(saved.split(" ")[0]);
        }

        @Override
        public void onTakeSnapshot(final ExclusivePublication publication)
        {
            write(publication, count + " " + first);
        }
    }

    /** Its answers and its snapshot have the local time. */
    static final class Clocked extends Tally
    {
        @Override
        void answer(final ClientSession session)
        {
            count = System.nanoTime();
            super.answer(session);
        }
    }

    /** Its snapshot changes its state, and it ends the process. */
    static final class Resetting extends Tally
    {
        @Override
        public void onTakeSnapshot(final ExclusivePublication publication)
        {
            super.onTakeSnapshot(publication);
            count = 0;
        }

        @Override
        public void onTerminate(final Cluster host)
        {
            System.exit(0);
        }
    }

    /** Writes no snapshot, uses the archive, sends too much, and tells the local time as leader. */
    static final class Demanding extends Tally
    {
        @Override
        void answer(final ClientSession session)
        {
            if (1 == count)
            {
                send(session, cluster.context().archiveContext().controlRequestChannel());
            }
            else if (2 == count)
            {
                session.offer(new UnsafeBuffer(new byte[2_000_000]), 0, 2_000_000);
            }
            else if (isLeader())
            {
                send(session, "time " + System.nanoTime());
            }
        }

        @Override
        public void onTakeSnapshot(final ExclusivePublication publication)
        {
        }
    }

    /** Supplies one object, which sends in its snapshot. */
    static final class Single implements Supplier<ClusteredService>
    {
        private final Tally only = new Tally()
        {
            @Override
            public void onTakeSnapshot(final ExclusivePublication publication)
            {
                cluster.offer(ascii("saved"), 0, 5);
            }
        };

        @Override
        public ClusteredService get()
        {
            return only;
        }
    }

    /** Cannot read its snapshot. */
    static final class Unreadable extends Tally
    {
        @Override
        void load(final String saved)
        {
            throw new IllegalStateException("unknown format");
        }
    }

    /** Ends the process in a way that the check cannot catch. */
    static final class Quitting extends Tally
    {
        Quitting()
        {
            Runtime.getRuntime().exit(0);
        }
    }

    /** Has a shutdown hook that never ends. */
    static final class Lingering extends Tally
    {
        Lingering()
        {
            Runtime.getRuntime().addShutdownHook(new Thread(new CompletableFuture<Void>()::join));
        }
    }

    /** Stays in {@code onTerminate}, also after an interrupt, as long as a system property has its directory. */
    static final class Stuck extends Tally
    {
        static final String PROPERTY = "tallies.stuck.directory";

        @Override
        public void onTerminate(final Cluster host)
        {
            if (1 == cluster.memberId())
            {
                System.setProperty(PROPERTY, cluster.context().clusterDir().getParent());
                while (null != System.getProperty(PROPERTY))
                {
                    Thread.interrupted();
                    LockSupport.parkNanos(50_000_000);
                }
            }
        }
    }

    /** Does not return from its first message. */
    static final class Hanging extends Tally
    {
        @Override
        void answer(final ClientSession session)
        {
            while (!Thread.currentThread().isInterrupted())
            {
                LockSupport.park();
            }
        }
    }
}
