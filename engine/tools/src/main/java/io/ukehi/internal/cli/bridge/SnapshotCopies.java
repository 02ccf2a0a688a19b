package io.ukehi.internal.cli.bridge;

import io.aeron.Aeron;
import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.FragmentAssembler;
import io.aeron.Image;
import io.aeron.Subscription;
import io.ukehi.internal.checksum.XxHash64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayList;

/**
 * Takes snapshots of all starts of the service at the same positions, and keeps them for comparison. Members that are
 * asked for a snapshot take it at different entries. So these are taken at the beginning of chosen terms, also by a
 * start that replays that entry later. No node knows of them, so the reference keeps its whole log.
 */
final class SnapshotCopies
{
    private static final int STREAM_ID = 1;
    private static final int FRAGMENT_LIMIT = 256;
    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(200);

    /** A snapshot, as the hashes of its messages. */
    static final class Copy
    {
        final long term;
        final Start start;
        final LongArrayList hashes = new LongArrayList();
        long length;

        Copy(final long term, final Start start)
        {
            this.term = term;
            this.start = start;
        }

        void add(final DirectBuffer buffer, final int offset, final int messageLength)
        {
            hashes.addLong(XxHash64.hash(buffer, offset, messageLength, 0));
            length += messageLength;
        }
    }

    final List<Copy> taken = new CopyOnWriteArrayList<>();

    private final Aeron aeron;
    private final ServiceCalls calls;
    private final Map<Long, Boolean> isChosenByTerm = new ConcurrentHashMap<>();
    private final AtomicBoolean isNextChosen = new AtomicBoolean();

    SnapshotCopies(final Aeron aeron, final ServiceCalls calls)
    {
        this.aeron = aeron;
        this.calls = calls;
    }

    void chooseNextTerm()
    {
        isNextChosen.set(true);
    }

    /** The member's thread. A failure is reported, and does not keep the term's event from the service. */
    void onTerm(final long term, final Start start, final Consumer<ExclusivePublication> writer)
    {
        try
        {
            if (isChosenByTerm.computeIfAbsent(term, ignore -> isNextChosen.getAndSet(false)))
            {
                take(new Copy(term, start), writer);
            }
        }
        catch (final Exception ex)
        {
            calls.report(Verdict.INCOMPLETE, "a snapshot for comparison fails with ", ex);
        }
    }

    private void take(final Copy copy, final Consumer<ExclusivePublication> writer)
        throws InterruptedException, ExecutionException
    {
        try (ExclusivePublication publication = aeron.addExclusivePublication(CommonContext.IPC_CHANNEL, STREAM_ID);
            Subscription subscription = aeron.addSubscription(
                ChannelUri.addSessionId(CommonContext.IPC_CHANNEL, publication.sessionId()), STREAM_ID))
        {
            while (!subscription.isConnected() || publication.availableWindow() <= 0)
            {
                Thread.sleep(1);
            }
            final AtomicBoolean isWritten = new AtomicBoolean();
            final FutureTask<Void> reader = new FutureTask<>(
                () -> read(subscription.imageAtIndex(0), copy, isWritten), null);
            Thread.ofPlatform().name("ukehi-check-snapshot").daemon().start(reader);
            try
            {
                writer.accept(publication);
            }
            finally
            {
                isWritten.set(true);
                reader.get();
            }
            taken.add(copy);
        }
    }

    private static void read(final Image image, final Copy copy, final AtomicBoolean isWritten)
    {
        final FragmentAssembler assembler =
            new FragmentAssembler((buffer, offset, length, header) -> copy.add(buffer, offset, length));
        while (true)
        {
            final boolean isLastRound = isWritten.get();
            final long before = image.position();
            image.poll(assembler, FRAGMENT_LIMIT);
            if (image.position() == before)
            {
                if (isLastRound)
                {
                    return;
                }
                LockSupport.parkNanos(PAUSE_NS);
            }
        }
    }
}
