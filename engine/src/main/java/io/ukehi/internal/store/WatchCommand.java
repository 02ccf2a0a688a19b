package io.ukehi.internal.store;

import io.ukehi.client.UkehiClient;
import io.ukehi.internal.options.Arguments;
import io.ukehi.internal.options.ClusterCommand;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvEntry;
import io.ukehi.kv.KvException;
import io.ukehi.kv.KvWatch;
import io.ukehi.kv.KvWatchListener;
import io.ukehi.push.OtherHistoryException;
import io.ukehi.push.Position;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ukehi watch [--prefix] KEY}: the changes of keys as they happen. */
@Command(
    name = "watch",
    description = "Prints each change of a key as it happens: revision, put or delete, key and value, separated by " +
        "tabs, with control characters escaped. Ends when it is interrupted.",
    mixinStandardHelpOptions = true)
public final class WatchCommand extends ClusterCommand implements KvWatchListener
{
    private static final long PAUSE_NS = 1_000_000;

    @Option(names = "--prefix", description = "Watches all keys that begin with KEY.")
    private boolean isPrefix;

    @Option(
        names = "--from",
        paramLabel = "REVISION",
        converter = PositionConverter.class,
        description = "Begins with the changes of this revision, or at a position. Default: the next change.")
    private Position from = Position.ofIndex(0);

    @Option(names = "--positions", description = "Begins each line with the position behind it, for --from.")
    private boolean isPositioned;

    @Option(names = "--count", paramLabel = "N", description = "Ends after so many changes.")
    private long count = Long.MAX_VALUE;

    @Parameters(index = "0", paramLabel = "KEY")
    private String key;

    private KvWatch reader;
    private long printed;

    @Override
    public Integer call()
    {
        if (count < 1)
        {
            throw new IllegalStateException("--count must be 1 or more");
        }
        final byte[] keyBytes = isPrefix ? Arguments.bytes(key) : StoreInput.key(key);
        try (UkehiClient client = UkehiClient.connect(
            isPrefix ? cluster.context() : cluster.contextOf(List.of(keyBytes)));
            KvWatch watch = new KvClient(client).watch(keyBytes, isPrefix, from, this))
        {
            reader = watch;
            long silentSinceNs = System.nanoTime();
            while (printed < count && !System.out.checkError())
            {
                final int workCount = client.poll(
                    (correlationId, outcome, code, index, token, buffer, offset, length) -> {});
                if (null == watch.problem())
                {
                    silentSinceNs = System.nanoTime();
                }
                else if (System.nanoTime() - silentSinceNs > cluster.timeoutNs())
                {
                    throw new IllegalStateException("no changes can come: " + watch.problem());
                }
                if (0 == workCount)
                {
                    LockSupport.parkNanos(PAUSE_NS);
                }
            }
            return 0;
        }
        catch (final KvException | OtherHistoryException ex)
        {
            throw new IllegalStateException(ex.getMessage());
        }
    }

    @Override
    public void onPut(final KvEntry entry)
    {
        print(entry.version(), "put", entry.key(), entry.value());
    }

    @Override
    public void onDelete(final byte[] deleted, final long revision)
    {
        print(revision, "delete", deleted, null);
    }

    private void print(final long revision, final String operation, final byte[] changed, final byte[] value)
    {
        if (printed < count)
        {
            printed++;
            final byte[] line = output.isJson() ?
                ScanFormat.change(revision, operation, changed, value) :
                ScanFormat.changeText(revision, operation, changed, value);
            Terminal.print(
                isPositioned ? ScanFormat.positioned(reader.position(), output.isJson(), line) : line);
            System.out.flush();
        }
    }
}
