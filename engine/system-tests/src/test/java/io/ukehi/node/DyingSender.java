package io.ukehi.node;

import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.client.KeyBarredException;
import io.ukehi.client.Outcome;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.once.RequestKey;
import io.ukehi.once.Sender;
import io.ukehi.once.Settlement;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;

/**
 * Sends commands to an {@link AuditProcess} until it is killed, and stores nothing for itself. It appends each result
 * that it learns to a file, for the test: the id, and the reply or {@link #NEVER}, as int64 each.
 */
final class DyingSender
{
    /** In place of a reply: the cluster says that the id is barred. */
    static final long NEVER = -1;

    private static final int WINDOW = 256;
    /** Leaves the test time to kill this process before the commands run out. */
    private static final long INTERVAL_NS = 40_000;

    private final FileOutputStream results;
    private final int lastId;

    private DyingSender(final FileOutputStream results, final int lastId)
    {
        this.results = results;
        this.lastId = lastId;
    }

    /** Arguments: the driver's directory, the endpoints, the file, the last id, and for keys the first id. */
    public static void main(final String[] args) throws IOException
    {
        final ClientContext settings = new ClientContext().aeronDirectoryName(args[0]).endpoints(args[1])
            .connectTimeout(Duration.ofMinutes(1)).messageTimeout(Duration.ofMinutes(1));
        try (FileOutputStream results = new FileOutputStream(args[2], true))
        {
            final DyingSender sender = new DyingSender(results, Integer.parseInt(args[3]));
            if (args.length > 4)
            {
                sender.sendWithKeys(settings, Integer.parseInt(args[4]));
            }
            else
            {
                sender.sendWithName(settings);
            }
        }
    }

    static byte[] command(final long id)
    {
        return ByteBuffer.allocate(Integer.BYTES).putInt((int)id).array();
    }

    static RequestKey key(final int id)
    {
        return RequestKey.of("request-" + id);
    }

    private void sendWithName(final ClientContext settings)
    {
        try (UkehiClient client = UkehiClient.connect(settings.sender("dying")))
        {
            final Sender sender = client.sender();
            sender.newestReplies().forEach(reply -> note((int)reply.number(), valueOf(reply.reply())));
            final long base = sender.lastApplied();
            // The correlation ids of a new client begin with 1.
            final ReplyListener listener = (id, outcome, code, index, token, reply, offset, length) ->
                note((int)(base + id), Outcome.COMMITTED == outcome ? reply.getLong(offset, BIG_ENDIAN) : NEVER);
            long dueNs = System.nanoTime();
            for (long next = base + 1; sender.lastApplied() < lastId; client.idleStrategy().idle(client.poll(listener)))
            {
                dueNs = Math.max(dueNs, System.nanoTime() - WINDOW * INTERVAL_NS);
                while (next <= lastId && next - sender.lastApplied() < WINDOW && dueNs <= System.nanoTime() &&
                    client.offer(next, new UnsafeBuffer(command(next)), 0, Integer.BYTES) > 0)
                {
                    next++;
                    dueNs += INTERVAL_NS;
                }
            }
        }
    }

    /** Sends most ids, repeats earlier ones, and settles some that it or another process is about to send. */
    private void sendWithKeys(final ClientContext settings, final int firstId)
    {
        final Random random = new Random(ProcessHandle.current().pid());
        final Semaphore room = new Semaphore(WINDOW);
        try (AsyncClient client = AsyncClient.connect(settings))
        {
            for (int next = firstId; next <= lastId; next++)
            {
                final int dice = random.nextInt(1000);
                final int id = dice < 100 ? Math.max(1, next - random.nextInt(5000)) : next;
                if (dice < 700)
                {
                    room.acquireUninterruptibly();
                    (0 == dice % 100 ? settle(client, id) : submit(client, id))
                        .thenAccept(result -> note(id, result))
                        .whenComplete((nothing, failure) -> room.release());
                }
            }
        }
    }

    static CompletableFuture<Long> submit(final AsyncClient client, final int id)
    {
        return client.submit(key(id), command(id)).handle((done, failure) ->
        {
            if (null != failure && !(failure instanceof KeyBarredException))
            {
                throw new CompletionException(failure);
            }
            return null == failure ? valueOf(done.reply()) : NEVER;
        });
    }

    /** Nothing is forgotten in this test, so that answer is noted as one that no other can agree with. */
    private static CompletableFuture<Long> settle(final AsyncClient client, final int id)
    {
        return client.settle(key(id)).thenApply(outcome -> switch (outcome)
        {
            case Settlement.Applied applied -> valueOf(applied.reply());
            case Settlement.NeverApplied never -> NEVER;
            case Settlement.Forgotten forgotten -> Long.MIN_VALUE;
        });
    }

    private static long valueOf(final byte[] reply)
    {
        return ByteBuffer.wrap(reply).getLong();
    }

    private void note(final int id, final long result)
    {
        try
        {
            // Sixteen bytes never cross a page, so a kill cannot cut them.
            results.write(ByteBuffer.allocate(2 * Long.BYTES).putLong(id).putLong(result).array());
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
