package io.ukehi.internal.cli.kv;

import io.ukehi.client.ClientContext;
import io.ukehi.client.OutcomeUnknownException;
import io.ukehi.client.UkehiClient;
import io.ukehi.client.UkehiClientException;
import io.ukehi.internal.cli.common.ClusterCommand;
import io.ukehi.internal.cli.common.ClusterOptions;
import io.ukehi.internal.cli.kv.ImportReader.Entry;
import io.ukehi.internal.events.EventLine;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvCodec;
import io.ukehi.kv.KvException;
import io.ukehi.kv.KvTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import picocli.CommandLine.Command;

/** {@code ukehi import}: stores what {@code ukehi export} has printed. */
@Command(
    name = "import",
    description = {
        "Stores keys and values from standard input: JSON objects, one a line, as \"ukehi export\" and " +
            "\"ukehi scan --format json\" print them. Replaces values, but no locks. You may repeat it after a " +
            "failure. Exit code 4 if it is unknown whether some values are stored.",
        "Each object has \"key\" and \"value\", or \"keyBase64\" and \"valueBase64\" for bytes that are not UTF-8. " +
            "If it has \"ttlMs\", the key expires after that many milliseconds. The input is UTF-8, or else UTF-16 " +
            "or UTF-32 with a byte order mark.",
        "The command stops at the first invalid line, or at a key that holds a lock, and says how many values it " +
            "has stored. It does not wait for each line, so it may have stored lines after that key too. On standard " +
            "error it names the fields and locks of the input that it has left out."})
public final class ImportCommand extends ClusterCommand
{
    /** The most entries in flight at a time, and the most bytes in them. */
    private static final int BATCH = 4096;
    private static final int BATCH_LENGTH = 4 * 1024 * 1024;
    private static final long POLL_INTERVAL_NS = 20_000;

    private final UnsafeBuffer command = new UnsafeBuffer(new byte[KvCodec.MAX_COMMAND_LENGTH]);
    private final List<Entry> batch = new ArrayList<>();
    private long storedCount;
    /** Entries that were sent, and may be stored although they are not counted. */
    private final Set<Entry> unknown = new HashSet<>();

    @Override
    public Integer call()
    {
        try
        {
            final ImportReader in = new ImportReader(System.in);
            try
            {
                storeAll(in);
            }
            finally
            {
                in.omissions().forEach(omission -> System.err.println(EventLine.printable("ukehi: " + omission)));
            }
        }
        catch (final IOException | IllegalStateException | IllegalArgumentException | UkehiClientException |
            KvException ex)
        {
            final boolean isInDoubt = !unknown.isEmpty() || ex instanceof OutcomeUnknownException;
            System.err.println(EventLine.printable("ukehi: " + ex.getMessage()) + ". " + storedCount +
                " values are stored" + (isInDoubt ? ", and perhaps some more" : "") +
                "; you may repeat the whole import");
            return isInDoubt ? ClusterOptions.EXIT_UNKNOWN : 1;
        }
        output.print("stored " + storedCount + " values", "count", storedCount);
        return 0;
    }

    private void storeAll(final ImportReader in) throws IOException
    {
        // The first lines come before the connection: they may take long, and a session would expire meanwhile.
        boolean isEnded = readBatch(in);
        final List<ClientContext> contexts = batch.isEmpty() ? List.of() : cluster.contextsOfKeys();
        final UkehiClient[] clients = new UkehiClient[contexts.size()];
        try
        {
            while (!batch.isEmpty())
            {
                cluster.checkGroupOf(batch.stream().map(Entry::key).toList());
                batch.stream().collect(Collectors.groupingBy(entry -> cluster.indexOf(entry.key())))
                    .forEach((group, entries) ->
                    {
                        clients[group] =
                            null == clients[group] ? UkehiClient.connect(contexts.get(group)) : clients[group];
                        store(clients[group], entries);
                    });
                batch.clear();
                isEnded = isEnded || readBatch(in);
            }
        }
        finally
        {
            CloseHelper.closeAll(clients);
        }
    }

    /** Whether that was the end of the input. */
    private boolean readBatch(final ImportReader in) throws IOException
    {
        int length = 0;
        while (batch.size() < BATCH && length < BATCH_LENGTH)
        {
            final Entry entry = in.next();
            if (null == entry)
            {
                return true;
            }
            batch.add(entry);
            length += entry.value().length;
        }
        return false;
    }

    /**
     * Sends the entries without waiting for each. Those that are not stored in this way follow one by one, in their
     * order, so that a failure names the first line and its cause.
     */
    private void store(final UkehiClient client, final List<Entry> entries)
    {
        final KvClient store = new KvClient(client);
        final Set<Entry> others = new HashSet<>();
        final Set<ByteBuffer> keys = new HashSet<>();
        final ImportReplies replies = new ImportReplies(others, unknown);
        for (final Entry entry : entries)
        {
            // A later entry of a key must not overtake an earlier one.
            long result = keys.add(ByteBuffer.wrap(entry.key())) ? offer(client, entry) : 0;
            while (mayPass(result) && client.outstandingCount() > 0)
            {
                poll(client, replies);
                result = offer(client, entry);
            }
            if (result > 0)
            {
                replies.onSent(result, entry);
            }
            else
            {
                others.add(entry);
            }
        }
        while (replies.missingCount() > 0)
        {
            poll(client, replies);
        }
        storedCount += entries.size() - others.size();
        for (final Entry entry : entries.stream().filter(others::contains).toList())
        {
            final long version = 0 == entry.ttlNs() ? store.putUnlessLock(entry.key(), entry.value()) :
                PutCommand.putUnlessLock(store, entry.key(), entry.value(), entry.ttlNs());
            if (KvCodec.NO_VERSION == version)
            {
                throw new IllegalStateException("line " + entry.line() + ": there is a lock under this key. Break it " +
                    "with \"ukehi delete --lock\", or remove the line. Later lines may be stored already");
            }
            unknown.remove(entry);
            storedCount++;
        }
    }

    private static boolean mayPass(final long refusal)
    {
        return UkehiClient.BACK_PRESSURED == refusal || UkehiClient.NO_LEADER == refusal ||
            UkehiClient.NOT_CONNECTED == refusal;
    }

    /** Returns 0 if the entry fits into no transaction, which has its key twice. */
    private long offer(final UkehiClient client, final Entry entry)
    {
        final KvTransaction transaction = new KvTransaction().ifNoLock(entry.key());
        try
        {
            return client.offer(command, 0, (0 == entry.ttlNs() ? transaction.put(entry.key(), entry.value()) :
                transaction.put(entry.key(), entry.value(), entry.ttlNs())).encode(command, 0));
        }
        catch (final IllegalArgumentException ignore)
        {
            return 0;
        }
    }

    private static void poll(final UkehiClient client, final ImportReplies replies)
    {
        final int before = replies.missingCount();
        client.poll(replies);
        if (before == replies.missingCount())
        {
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }
    }
}
