package io.ukehi.internal.cli;

import io.ukehi.internal.cli.common.Output;
import io.ukehi.internal.os.FileOwners;
import io.ukehi.internal.os.OutputFile;
import io.ukehi.internal.os.TextFile;
import io.ukehi.internal.security.Authority;
import io.ukehi.internal.security.Credentials;
import io.ukehi.statemachine.ClientIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ukehi certificates DIR NAME:ROLE...}: makes or renews the files that members and clients need. */
@Command(
    name = "certificates",
    description = "Makes a certificate authority (CA) in a directory, and in it a directory for each name, with a " +
        "key and certificates. Members also get a random token for ukehi.http.token, in the file http.token. Called " +
        "again, it renews the certificates with the same CA, and keeps the token.")
final class CertificatesCommand implements Callable<Integer>
{
    private static final int MAX_DAYS = 3650;
    private static final String TOKEN_FILE = "http.token";
    private static final int TOKEN_LENGTH = 24;
    private static final Set<String> TAKEN_NAMES =
        Set.of(Credentials.LOCAL_NAME, Credentials.CA_FILE, Authority.KEY_FILE, TOKEN_FILE);

    @Parameters(index = "0", paramLabel = "DIR", description = "The directory of the CA. Keep its ca.key secret.")
    private Path directory;

    @Parameters(
        index = "1..*",
        arity = "1..*",
        paramLabel = "NAME:ROLE",
        description = "A member or client, and its role: member, admin, write or read. NAME:member:HOST,HOST also " +
            "gives the host names or addresses by which curl and Prometheus verify a member. Default: those of the " +
            "certificate that is renewed, or else NAME.")
    private List<String> holders;

    /** Nothing renews these certificates by itself, and a cluster must not stop because its operator has forgotten. */
    @Option(names = "--days", paramLabel = "N", description = "How long the certificates are valid. Default: 3650.")
    private int days = MAX_DAYS;

    @Mixin
    private Output output;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, GeneralSecurityException
    {
        require(days >= 1 && days <= MAX_DAYS, "--days must be 1 to " + MAX_DAYS);
        require(Files.exists(directory) || !directory.toString().matches("(?i).*:(member|admin|write|read)"),
            "name the directory of the CA before '" + directory + "'");
        final List<ClientIdentity> identities = new ArrayList<>();
        final Map<String, List<String>> namedHosts = new HashMap<>();
        for (final String holder : holders)
        {
            final String[] parts = holder.split(":", 3);
            require(parts.length >= 2 && null != Credentials.roleNamed(parts[1]),
                "'" + holder + "' must be NAME:ROLE, with the role member, admin, write or read");
            require(parts[0].matches("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}") && !TAKEN_NAMES.contains(parts[0]),
                "'" + parts[0] + "' cannot be a name: take up to 64 letters, digits and . _ @ -, but not local");
            require(identities.stream().noneMatch(other -> other.name().equalsIgnoreCase(parts[0])),
                "'" + parts[0] + "' is there twice");
            identities.add(new ClientIdentity(parts[0], Credentials.roleNamed(parts[1])));
            if (parts.length > 2)
            {
                require(ClientIdentity.Role.MEMBER == identities.getLast().role(),
                    "'" + holder + "' must be NAME:ROLE, because only a member's certificate has hosts");
                namedHosts.put(parts[0], parseHosts(parts[2]));
            }
        }
        refuseNewAuthorityOverHolders(identities);
        final Authority authority = new Authority(directory);
        final Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        final Instant end = now.plus(days, ChronoUnit.DAYS);
        if (authority.isNew())
        {
            System.err.println("ukehi: made a NEW certificate authority in " + directory.toAbsolutePath() + ". No " +
                "running member or client trusts it. To renew certificates, name the directory with their ca.key");
        }
        else if (end.isAfter(authority.validity().end()))
        {
            System.err.println("ukehi: the CA ends before these certificates, at " + authority.validity().end() +
                ". See \"Renewing certificates and changing the CA\" in the manual");
        }
        for (final ClientIdentity identity : identities)
        {
            final Path target = directory.resolve(identity.name());
            if (Authority.hasOtherRole(target, identity.role()))
            {
                System.err.println("ukehi: " + identity.name() + " had another role than " + identity.role() +
                    ". If this is to be a renewal, run the command again with the earlier role");
            }
            final List<String> dropped = authority.othersTrustedBy(target);
            final List<String> hosts = namedHosts.getOrDefault(identity.name(), defaultHosts(identity, target));
            authority.issue(target, identity, now.minus(Authority.CLOCK_SLACK), end, hosts.toArray(String[]::new));
            if (ClientIdentity.Role.MEMBER == identity.role())
            {
                OutputFile.write(target.resolve(TOKEN_FILE), OutputFile.Access.PRIVATE, token());
            }
            dropped.forEach(other -> System.err.println("ukehi: " + target.resolve(Credentials.CA_FILE) +
                " no longer has the CA '" + other + "'. If you are changing the CA, append it again before you copy " +
                "the files"));
            output.print(target + ": role " + identity.role() + ", valid until " + end,
                "directory", target.toString(), "role", identity.role().toString(), "validUntil", end.toString(),
                "isAuthorityNew", authority.isNew());
        }
        return 0;
    }

    private List<String> parseHosts(final String text)
    {
        // An address of IPv6 may come in brackets, as in ukehi.members, and a full name with its last dot.
        final List<String> hosts = Stream.of(text.strip().split("[,\\s]+"))
            .map(host -> host.replaceFirst("^\\[(.*)]$", "$1").replaceFirst("\\.$", "")).toList();
        require(!hosts.isEmpty(), "name the hosts after NAME:member:");
        hosts.forEach(host -> require(Authority.isHost(host),
            "'" + host + "' must be a host name in ASCII or an address, without a port"));
        return hosts;
    }

    private static List<String> defaultHosts(final ClientIdentity identity, final Path holder)
    {
        if (ClientIdentity.Role.MEMBER != identity.role())
        {
            return List.of();
        }
        final List<String> earlier = Authority.hostsOf(holder);
        return earlier.isEmpty() && Authority.isHost(identity.name()) ? List.of(identity.name()) : earlier;
    }

    /** All members get the same token, because a backup may come from any of them. */
    private String token() throws IOException
    {
        final Path file = directory.resolve(TOKEN_FILE);
        FileOwners.refuseIfPlanted(file);
        if (Files.notExists(file))
        {
            final byte[] token = new byte[TOKEN_LENGTH];
            new SecureRandom().nextBytes(token);
            OutputFile.write(file, OutputFile.Access.PRIVATE, HexFormat.of().formatHex(token) + "\n");
        }
        return TextFile.read(file);
    }

    /** The CA's files were moved away, and a new CA would overwrite the certificates that the cluster trusts. */
    private void refuseNewAuthorityOverHolders(final List<ClientIdentity> identities)
    {
        final boolean hasAuthority =
            Files.exists(directory.resolve(Credentials.CA_FILE)) || Files.exists(directory.resolve(Authority.KEY_FILE));
        for (final ClientIdentity identity : identities)
        {
            if (!hasAuthority && Files.exists(directory.resolve(identity.name()).resolve(Credentials.CERTIFICATE_FILE)))
            {
                throw new IllegalStateException(directory + " has a certificate for " + identity.name() + ", but no " +
                    "CA: put ca.crt and ca.key back to renew it, or name a new directory for a new CA");
            }
        }
    }

    private void require(final boolean holds, final String rule)
    {
        if (!holds)
        {
            throw new ParameterException(spec.commandLine(), rule);
        }
    }
}
