package io.ukehi.internal.cli.kv;

import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.client.UkehiClientException;
import io.ukehi.internal.cli.common.ClusterCommand;
import io.ukehi.internal.cli.common.ClusterOptions;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvEntry;
import io.ukehi.kv.KvException;
import io.ukehi.kv.KvTransaction;
import io.ukehi.kv.KvTransactionResult;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ukehi delete [--prefix | --lock] KEY}. */
@Command(
    name = "delete",
    description = "Removes the value under a key. Exit code 1 if there was none or the key is a held lock, 4 if " +
        "that is unknown.",
    exitCodeOnExecutionException = ClusterOptions.EXIT_UNKNOWN)
public final class DeleteCommand extends ClusterCommand
{
    @Spec
    private CommandSpec spec;

    @Option(
        names = "--prefix",
        description = "Removes all keys that begin with KEY, except locks and keys that are written while it " +
            "runs. It takes several steps, and you may repeat it after a failure.")
    private boolean isPrefix;

    @Option(names = "--all", description = "Removes all keys in the same way. Takes no KEY.")
    private boolean isAll;

    @Option(
        names = "--lock",
        description = "Breaks the lock under KEY, and removes no other value. Its holder may go on working until its " +
            "next renewal.")
    private boolean isLock;

    @Parameters(index = "0", arity = "0..1", paramLabel = "KEY")
    private String key;

    private long removedCount;
    private long lockCount;

    @Mixin
    private RequestKeyOption requestKey = new RequestKeyOption();

    @Override
    public Integer call()
    {
        // An unset variable of a script must not empty the store.
        if (isAll != (null == key) || isPrefix && "".equals(key))
        {
            throw new ParameterException(spec.commandLine(), "Name either a KEY that is not empty, or --all");
        }
        if (isPrefix || isAll)
        {
            if (isLock)
            {
                throw new ParameterException(spec.commandLine(), "--lock breaks one lock: name its whole KEY");
            }
            if (requestKey.isSet())
            {
                throw new ParameterException(spec.commandLine(),
                    "--request-key is for one write, and removing many keys takes several: leave it out");
            }
            return removeAll(isAll ? new byte[0] : StoreInput.key(key));
        }
        final byte[] keyBytes = StoreInput.key(key);
        return cluster.withStore(List.of(keyBytes), (client, store) ->
        {
            final boolean wasThere =
                requestKey.write(store, with -> isLock ? with.breakLock(keyBytes) : with.delete(keyBytes));
            output.print(wasThere ? "removed" : "there was no " + (isLock ? "lock" : "value") + " under " + key,
                "isRemoved", wasThere);
            return wasThere ? 0 : 1;
        });
    }

    private int removeAll(final byte[] prefix)
    {
        final Iterator<Long> indexes = cluster.contexts().stream().map(DeleteCommand::indexOf).toList().iterator();
        for (final ClientContext context : cluster.contexts())
        {
            final long index = indexes.next();
            try (UkehiClient client = UkehiClient.openForQueries(context))
            {
                final KvClient store = new KvClient(client);
                final StoreScan.Pages pages = new StoreScan.Pages(store, prefix, StoreScan.PAGE);
                for (List<KvEntry> page = pages.take(); !page.isEmpty(); page = pages.take())
                {
                    final List<KvEntry> values =
                        page.stream().filter(entry -> !entry.isLock() && entry.version() <= index).toList();
                    lockCount += page.stream().filter(KvEntry::isLock).count();
                    remove(store, values);
                }
            }
            catch (final UkehiClientException | KvException ex)
            {
                throw new IllegalStateException(
                    ex.getMessage() + ". At least " + removedCount + " keys are removed; you may repeat this", ex);
            }
        }
        output.print("removed " + removedCount + " keys" + (0 == lockCount ? "" : ", and left " + lockCount + " locks"),
            "isRemoved", removedCount > 0, "count", removedCount, "lockCount", lockCount);
        return removedCount > 0 ? 0 : 1;
    }

    /** The present index of a group. A value with a higher version was written after this command began. */
    private static long indexOf(final ClientContext group)
    {
        try (UkehiClient client = UkehiClient.openForQueries(group))
        {
            new KvClient(client).scan("", 1);
            return client.readIndex();
        }
    }

    /** A key that was written after the scan stays, since it may be a lock now. */
    private void remove(final KvClient store, final List<KvEntry> values)
    {
        final List<KvEntry> left = new ArrayList<>(values);
        while (!left.isEmpty())
        {
            final KvTransaction transaction = new KvTransaction();
            left.forEach(entry -> transaction.ifVersion(entry.key(), entry.version()));
            left.forEach(entry -> transaction.delete(entry.key()));
            final KvTransactionResult result = store.commit(transaction);
            if (result.isDone())
            {
                removedCount += left.size();
                return;
            }
            left.remove(result.failedCondition() - 1);
        }
    }
}
