package io.ukehi.internal.cli.kv;

import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.common.ClusterCommand;
import io.ukehi.internal.cli.common.ClusterOptions;
import io.ukehi.internal.security.Credentials;
import io.ukehi.once.RequestKey;
import io.ukehi.once.Settlement;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Instant;
import org.agrona.Strings;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ukehi settle REQUEST_KEY}. */
@Command(
    name = "settle",
    description = "Finds out whether a command with a request key was applied, and bars the key if none was. Exit " +
        "code 1 if none was applied, 4 if that is unknown. With security, this covers only the commands that " +
        "were sent with the name in this certificate.",
    exitCodeOnExecutionException = ClusterOptions.EXIT_UNKNOWN)
public final class SettleCommand extends ClusterCommand
{
    @Parameters(index = "0", paramLabel = "REQUEST_KEY", converter = RequestKeyOption.Converter.class)
    private RequestKey key;

    @Option(names = "--age", paramLabel = "TIME", converter = TtlConverter.class,
        description = "The key was first sent at most this long ago: a number with ms, s, m, h or d. Without it, " +
            "the outcome of a missing key is unknown as soon as the cluster has forgotten or lost any key.")
    private Long ageNs;

    /** The key does not say to which group its command went, so this asks all of them. */
    @Override
    public Integer call() throws CertificateException
    {
        final Instant firstSent = null == ageNs ? null : Instant.now().minusNanos(ageNs);
        boolean isForgotten = false;
        for (final ClientContext group : cluster.contextsOfKeys())
        {
            try (UkehiClient client = UkehiClient.openForQueries(group))
            {
                final Settlement outcome = null == firstSent ? client.settle(key) : client.settle(key, firstSent);
                if (outcome instanceof Settlement.Applied applied)
                {
                    output.print("applied at index " + applied.index(), "outcome", "applied", "index", applied.index());
                    return 0;
                }
                isForgotten |= outcome instanceof Settlement.Forgotten;
            }
        }
        if (isForgotten)
        {
            output.print("unknown: the cluster may have forgotten or lost this key, and has now barred it" +
                (null == ageNs ? ". If the key is recent, ask again with --age" : ""), "outcome", "forgotten");
            return ClusterOptions.EXIT_UNKNOWN;
        }
        printNeverApplied(cluster.given().securityDirectoryName());
        return 1;
    }

    /** With security the cluster has looked only at the keys of one name, and the request may be another client's. */
    private void printNeverApplied(final String securityDirectory) throws CertificateException
    {
        if (Strings.isEmpty(securityDirectory))
        {
            output.print("never applied, and now barred", "outcome", "neverApplied");
            return;
        }
        final String owner = Credentials.load(Path.of(securityDirectory), false).ownName();
        output.print("never applied for \"" + owner + "\", and now barred only for that name. Each certificate's " +
            "name has its own keys: to settle another client's request, use that client's certificate",
            "outcome", "neverApplied", "owner", owner);
    }
}
