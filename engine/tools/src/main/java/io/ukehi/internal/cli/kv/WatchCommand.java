package io.ukehi.internal.cli.kv;

import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.common.Arguments;
import io.ukehi.internal.cli.common.Output;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvEntry;
import io.ukehi.kv.KvWatch;
import io.ukehi.kv.KvWatchListener;
import io.ukehi.push.Position;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ukehi watch [--prefix] KEY}: the changes of keys as they happen. */
@Command(
    name = "watch",
    description = "Prints each change of a key as it happens: revision, put or delete, key and value, separated by " +
        "tabs, with control characters escaped. Runs until it is interrupted.")
public final class WatchCommand extends FollowingCommand implements KvWatchListener
{
    @Option(names = "--prefix", description = "Watches all keys that begin with KEY.")
    private boolean isPrefix;

    @Parameters(index = "0", paramLabel = "KEY")
    private String key;

    @Override
    public Integer call()
    {
        if (count < 1)
        {
            throw new IllegalStateException("--count must be 1 or more");
        }
        final byte[] keyBytes = isPrefix ? Arguments.bytes(key) : StoreInput.key(key);
        return follow(
            isPrefix ? contexts() : List.of(cluster.contextOf(List.of(keyBytes))), context -> open(context, keyBytes));
    }

    private Source open(final ClientContext context, final byte[] keyBytes)
    {
        final UkehiClient client = UkehiClient.openForQueries(context);
        try
        {
            final KvWatch watch =
                new KvClient(client).watch(keyBytes, isPrefix, null == from ? Position.ofIndex(0) : from, this);
            return new Source(() -> client.poll((id, outcome, code, index, token, buffer, offset, length) -> {}),
                () -> null == watch.problem() ? null : "no changes can come: " + watch.problem(), watch::position,
                client);
        }
        catch (final RuntimeException ex)
        {
            client.close();
            throw ex;
        }
    }

    @Override
    public void onPut(final KvEntry entry)
    {
        print(Output.object(
            "revision", entry.version(), "operation", "put", "key", entry.key(), "value", entry.value()));
    }

    @Override
    public void onDelete(final byte[] deleted, final long revision)
    {
        print(Output.object("revision", revision, "operation", "delete", "key", deleted));
    }
}
