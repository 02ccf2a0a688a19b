package io.ukehi.internal.cli.kv;

import io.ukehi.internal.cli.common.Arguments;
import io.ukehi.internal.cli.common.ClusterCommand;
import io.ukehi.internal.cli.common.ClusterOptions;
import io.ukehi.kv.KvTransaction;
import io.ukehi.kv.KvTransactionResult;
import java.util.ArrayList;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code ukehi txn --if-value KEY OLD --put KEY VALUE --delete KEY}. */
@Command(
    name = "txn",
    description = "Changes several keys at once, if all conditions hold. Exit code 1 if one does not or a held lock " +
        "would change, 4 if that is unknown.",
    exitCodeOnExecutionException = ClusterOptions.EXIT_UNKNOWN)
public final class TransactionCommand extends ClusterCommand
{
    private static final String PAIR = "KEY VALUE";

    @Spec
    private CommandSpec spec;

    @Option(names = "--if-value", arity = "2", paramLabel = PAIR, hideParamSyntax = true,
        description = "Condition: the key has this value.")
    private List<String> values = new ArrayList<>();

    @Option(names = "--if-version", arity = "2", paramLabel = "KEY VERSION", hideParamSyntax = true,
        description = "Condition: the value has the version that put, txn or scan has printed.")
    private List<String> versions = new ArrayList<>();

    @Option(names = "--if-absent", paramLabel = "KEY", description = "Condition: the key has no value.")
    private List<String> absent = new ArrayList<>();

    @Option(names = "--put", arity = "2", paramLabel = PAIR, hideParamSyntax = true,
        description = "Stores a value under a key.")
    private List<String> puts = new ArrayList<>();

    @Option(names = "--delete", paramLabel = "KEY", description = "Removes a key, if it is there.")
    private List<String> deletes = new ArrayList<>();

    @Option(names = "--ttl", paramLabel = "TIME", converter = TtlConverter.class,
        description = "Removes the stored keys after this time: a number with ms, s, m, h or d.")
    private Long ttlNs;

    @Mixin
    private RequestKeyOption requestKey = new RequestKeyOption();

    @Override
    public Integer call()
    {
        final List<String> conditions = new ArrayList<>();
        final KvTransaction transaction = read(conditions);
        return cluster.withStore(keys(), (client, store) ->
        {
            cluster.checkGroupOf(keys());
            final KvTransactionResult result = requestKey.write(store, with -> with.commit(transaction));
            if (result.isDone())
            {
                output.print("done, version " + result.version(), "isDone", true, "version", result.version());
                return 0;
            }
            final String reason = conditions.get(result.failedCondition() - 1);
            output.print("nothing changed: " + reason, "isDone", false, "reason", reason);
            return 1;
        });
    }

    private List<byte[]> keys()
    {
        final List<byte[]> keys = new ArrayList<>();
        for (final List<String> pairs : List.of(values, versions, puts))
        {
            for (int i = 0; i < pairs.size(); i += 2)
            {
                keys.add(StoreInput.key(pairs.get(i)));
            }
        }
        absent.forEach(key -> keys.add(StoreInput.key(key)));
        deletes.forEach(key -> keys.add(StoreInput.key(key)));
        return keys;
    }

    /** @param conditions gets a text for each condition, which says what is wrong if it does not hold. */
    private KvTransaction read(final List<String> conditions)
    {
        final KvTransaction transaction = new KvTransaction();
        try
        {
            addConditions(transaction, conditions);
            addOperations(transaction);
            // A transaction that exceeds a limit is refused before any member is asked.
            transaction.encode(new ExpandableArrayBuffer(), 0);
            return transaction;
        }
        catch (final IllegalArgumentException | IllegalStateException ex)
        {
            throw new ParameterException(spec.commandLine(), ex.getMessage(), ex);
        }
    }

    private void addConditions(final KvTransaction transaction, final List<String> conditions)
    {
        for (int i = 0; i < values.size(); i += 2)
        {
            transaction.ifValue(StoreInput.key(values.get(i)), Arguments.bytes(values.get(i + 1)));
            conditions.add(values.get(i) + " has another value");
        }
        for (int i = 0; i < versions.size(); i += 2)
        {
            transaction.ifVersion(StoreInput.key(versions.get(i)), version(versions.get(i + 1)));
            conditions.add(versions.get(i) + " has another version");
        }
        for (final String key : absent)
        {
            transaction.ifAbsent(StoreInput.key(key));
            conditions.add(key + " has a value");
        }
    }

    private void addOperations(final KvTransaction transaction)
    {
        if (puts.isEmpty() && deletes.isEmpty())
        {
            throw new IllegalArgumentException("there is nothing to do: add --put KEY VALUE or --delete KEY");
        }
        for (int i = 0; i < puts.size(); i += 2)
        {
            final byte[] key = StoreInput.key(puts.get(i));
            final byte[] value = Arguments.bytes(puts.get(i + 1));
            if (null == ttlNs)
            {
                transaction.put(key, value);
            }
            else
            {
                transaction.put(key, value, ttlNs);
            }
        }
        deletes.forEach(key -> transaction.delete(StoreInput.key(key)));
    }

    private static long version(final String text)
    {
        try
        {
            return Long.parseLong(text);
        }
        catch (final NumberFormatException ex)
        {
            throw new IllegalArgumentException("--if-version: a version is a number, and this is " + text, ex);
        }
    }
}
