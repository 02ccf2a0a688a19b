package io.ukehi.internal.cli.kv;

import io.ukehi.internal.cli.common.ClusterCommand;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvCodec;
import io.ukehi.kv.KvEntry;
import io.ukehi.kv.KvTransaction;
import io.ukehi.kv.KvTransactionResult;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ukehi put KEY VALUE}. */
@Command(
    name = "put",
    description = "Stores a value under a key, but does not replace a lock. Exit code 1 if it is not stored, 4 if " +
        "that is unknown.")
public final class PutCommand extends ClusterCommand
{
    @Parameters(index = "0", paramLabel = "KEY")
    private String key;

    @Parameters(index = "1", paramLabel = "VALUE", description = StoreInput.VALUE_HELP)
    private String value;

    @Option(names = "--ttl", paramLabel = "TIME", converter = TtlConverter.class,
        description = "Removes the key after this time: a number with ms, s, m, h or d. Storing the key again " +
            "without --ttl cancels the expiry.")
    private Long ttlNs;

    /** Creates the command with only its arguments, and no options. */
    public static PutCommand of(final String key, final String value)
    {
        final PutCommand command = new PutCommand();
        command.key = key;
        command.value = value;
        return command;
    }

    @Mixin
    private RequestKeyOption requestKey = new RequestKeyOption();

    @Override
    public Integer call() throws IOException
    {
        final byte[] keyBytes = StoreInput.key(key);
        final byte[] valueBytes = StoreInput.value(value);
        return cluster.withStore(List.of(keyBytes), (client, store) ->
        {
            cluster.checkGroupOf(List.of(keyBytes));
            final long version = requestKey.isSet() ? putOnce(store, keyBytes, valueBytes) : null == ttlNs ?
                store.putUnlessLock(keyBytes, valueBytes) : putUnlessLock(store, keyBytes, valueBytes, ttlNs);
            if (KvCodec.NO_VERSION == version)
            {
                throw new IllegalStateException(
                    "there is a lock under " + key + ": store the value under another key, or " +
                    "break the lock with \"ukehi delete --lock\"");
            }
            output.print("stored, version " + version, "version", version);
            return 0;
        });
    }

    /** A request key needs a single command. All members know its condition, because they know request keys. */
    private long putOnce(final KvClient store, final byte[] keyBytes, final byte[] valueBytes)
    {
        final KvTransaction transaction = new KvTransaction().ifNoLock(keyBytes);
        return requestKey.write(store, with -> with.commit(
            null == ttlNs ? transaction.put(keyBytes, valueBytes) : transaction.put(keyBytes, valueBytes, ttlNs)))
            .version();
    }

    static long putUnlessLock(final KvClient store, final byte[] key, final byte[] value, final long ttlNs)
    {
        KvTransactionResult result = store.commit(
            new KvTransaction().ifAbsent(key).put(key, value, ttlNs).otherwise().get(key));
        while (!result.isDone())
        {
            final KvEntry found = result.entries().getFirst();
            if (found.isLock())
            {
                return KvCodec.NO_VERSION;
            }
            final KvTransaction transaction = KvCodec.NO_VERSION == found.version() ?
                new KvTransaction().ifAbsent(key) : new KvTransaction().ifVersion(key, found.version());
            result = store.commit(transaction.put(key, value, ttlNs).otherwise().get(key));
        }
        return result.version();
    }
}
