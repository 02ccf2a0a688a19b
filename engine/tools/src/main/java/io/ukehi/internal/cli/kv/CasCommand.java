package io.ukehi.internal.cli.kv;

import io.ukehi.internal.cli.common.Arguments;
import io.ukehi.internal.cli.common.ClusterCommand;
import io.ukehi.internal.cli.common.ClusterOptions;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ukehi cas KEY VALUE --expect OLD | --absent}. */
@Command(
    name = "cas",
    description = "Stores a value under a key if its present value is the expected one. Exit code 1 if it is " +
        "not, 4 if that is unknown.",
    exitCodeOnExecutionException = ClusterOptions.EXIT_UNKNOWN)
public final class CasCommand extends ClusterCommand
{
    /** Exactly one of the two options is required. */
    static final class Expectation
    {
        @Option(names = "--expect", paramLabel = "OLD", description = "The expected present value.")
        private String expected;

        @Option(names = "--absent", description = "Expects that there is no value.")
        private boolean isAbsent;
    }

    @ArgGroup(multiplicity = "1")
    private Expectation expectation;

    @Parameters(index = "0", paramLabel = "KEY")
    private String key;

    @Parameters(index = "1", paramLabel = "VALUE", description = StoreInput.VALUE_HELP)
    private String value;

    @Mixin
    private RequestKeyOption requestKey = new RequestKeyOption();

    @Override
    public Integer call() throws IOException
    {
        final byte[] keyBytes = StoreInput.key(key);
        final byte[] expectedBytes = expectation.isAbsent ? null : Arguments.bytes(expectation.expected);
        final byte[] valueBytes = StoreInput.value(value);
        return cluster.withStore(List.of(keyBytes), (client, store) ->
        {
            cluster.checkGroupOf(List.of(keyBytes));
            final boolean isDone = requestKey.write(store, with -> with.cas(keyBytes, expectedBytes, valueBytes));
            output.print(isDone ? "stored" : "not stored: the key has another value, or none", "isStored", isDone);
            return isDone ? 0 : 1;
        });
    }
}
