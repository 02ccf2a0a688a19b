package io.ukehi.internal.cli.common;

import io.ukehi.client.ClientContext;
import io.ukehi.internal.client.link.ClientEndpoint;
import io.ukehi.internal.http.HttpAddress;
import io.ukehi.internal.os.FileErrors;
import io.ukehi.internal.security.Credentials;
import io.ukehi.internal.settings.NodeAddress;
import io.ukehi.internal.settings.SecuritySetting;
import io.ukehi.internal.settings.SettingList;
import io.ukehi.internal.settings.Settings;
import io.ukehi.internal.settings.SettingsFile;
import io.ukehi.internal.settings.TypedText;
import org.agrona.Strings;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings of the member on this machine, so that commands find its cluster without options. They come from where
 * the package's service takes them, in the same order: properties, the environment, {@code /etc/default/ukehi}, and
 * the file of settings.
 */
public final class LocalMember
{
    /** Names a file of settings other than the package's. */
    private static final String CONFIG_PROP_NAME = "ukehi.config";
    private static final Path CONFIG = Path.of("/etc/ukehi/node.properties");
    private static final Path VARIABLES = Path.of("/etc/default/ukehi");

    /** The settings, by the names of their environment variables. */
    private final Map<String, String> values = new HashMap<>();
    private final List<NodeAddress> members;

    LocalMember(final Map<String, String> environment, final List<Path> files) throws IOException
    {
        for (final Path file : files)
        {
            final SettingsFile settings = SettingsFile.read(file);
            final List<String> problems = new ArrayList<>();
            settings.locate(problems, environment);
            problems.forEach(problem -> System.err.println("ukehi: ignores " + problem));
            settings.properties().forEach(
                (name, value) -> values.put(Settings.environmentName(name.toString()), value.toString()));
        }
        values.putAll(environment);
        members = NodeAddress.parse(get("ukehi.members", ""), new ArrayList<>());
    }

    /** The file in {@code UKEHI_CONFIG}, or in its property; null if neither is set. */
    public static Path namedFile()
    {
        final String named = System.getProperty(
            CONFIG_PROP_NAME, System.getenv(Settings.environmentName(CONFIG_PROP_NAME)));
        return Strings.isEmpty(named) ? null : Path.of(TypedText.path(named));
    }

    static LocalMember find()
    {
        final Path named = namedFile();
        try
        {
            if (null != named)
            {
                return new LocalMember(System.getenv(), List.of(named));
            }
            final Map<String, String> environment = variables(VARIABLES);
            environment.putAll(System.getenv());
            return new LocalMember(environment, Files.isReadable(CONFIG) ? List.of(CONFIG) : List.of());
        }
        catch (final IOException ex)
        {
            throw new IllegalStateException("cannot read the settings of this machine's member: " +
                FileErrors.explain(ex) + ". Name a readable file in UKEHI_CONFIG", ex);
        }
    }

    /** What systemd takes from a file of variables, whose values may stand in quotes. Empty if it cannot be read. */
    static Map<String, String> variables(final Path file) throws IOException
    {
        final Map<String, String> variables = new HashMap<>();
        if (Files.isReadable(file))
        {
            SettingsFile.read(file).properties().forEach((name, value) -> variables.put(
                Settings.environmentName(name.toString()), TypedText.unquoted(value.toString())));
        }
        return variables;
    }

    /** The value of a member's setting, without quotes around it. */
    public String get(final String property, final String fallback)
    {
        return TypedText.unquoted(literal(property, fallback));
    }

    /** The value of a member's setting as it was written. */
    public String literal(final String property, final String fallback)
    {
        return System.getProperty(property, values.getOrDefault(Settings.environmentName(property), fallback)).strip();
    }

    private long number(final String property, final long fallback)
    {
        final String text = get(property, "");
        try
        {
            return text.isEmpty() ? fallback : SettingList.parseNumber(text);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new IllegalStateException(
                "this machine's member has " + property + " = '" + text + "': must be a whole number", ex);
        }
    }

    /** Lets a client use this member's cluster. Returns false if there is no member here. */
    boolean applyTo(final ClientContext context)
    {
        // The package installs a sample, whose hosts do not exist.
        if (members.stream().allMatch(member -> new InetSocketAddress(member.host(), 0).isUnresolved()))
        {
            return false;
        }
        context.endpoints(members.stream().map(member -> member.id() + "=" + member.clientEndpoint())
            .collect(Collectors.joining(",")));
        if (ClientContext.CLUSTER_ID_DEFAULT == context.clusterId())
        {
            context.clusterId(number("ukehi.cluster.id", 1));
        }
        if (ClientContext.GROUP_ID_DEFAULT == context.groupId())
        {
            context.groupId((int)number("ukehi.group.id", 0));
        }
        lendCertificate(context);
        return true;
    }

    /** Gives a client this member's certificate, if its endpoints name one of this cluster's members. */
    void lendCertificateWithinCluster(final ClientContext context)
    {
        final List<String> named = Stream.of(context.endpoints().split(",")).map(ClientEndpoint::inShortForm)
            .map(entry -> entry.replaceFirst(".*=", "").strip()).toList();
        // A user who may not read the key can still ask for the status over HTTP.
        if (members.stream().map(NodeAddress::clientEndpoint).anyMatch(named::contains) &&
            Files.isReadable(Path.of(securityDirectory(), Credentials.KEY_FILE)))
        {
            lendCertificate(context);
        }
    }

    private String securityDirectory()
    {
        final String text = literal("ukehi.security.dir", "");
        try
        {
            return TypedText.directory(text);
        }
        catch (final IllegalArgumentException ignore)
        {
            // The client reports that there is no such directory.
            return text;
        }
    }

    private void lendCertificate(final ClientContext context)
    {
        // While security is being switched on or off, some members may lack it, and all accept plain clients.
        final String security = securityDirectory();
        if (null == context.securityDirectoryName() && SecuritySetting.isOn(security) &&
            !Boolean.parseBoolean(get("ukehi.security.plain", "false")))
        {
            context.securityDirectoryName(security);
        }
    }

    /** Where a member answers HTTP: at its client port, unless it is this machine's member, whose settings say it. */
    public InetSocketAddress httpAddress(final int memberId, final String host, final int clientPort)
    {
        final boolean isOwn = hasId(memberId) && members.stream()
            .anyMatch(member -> member.id() == memberId && member.clientEndpoint().equals(host + ":" + clientPort));
        final String setting = get("ukehi.http.endpoint", "localhost");
        final InetSocketAddress own =
            isOwn && !HttpAddress.OFF.equals(setting) ? HttpAddress.parse(setting, clientPort) : null;
        return null == own || own.isUnresolved() || own.getAddress().isAnyLocalAddress() ?
            InetSocketAddress.createUnresolved(host, null == own ? clientPort : own.getPort()) : own;
    }

    private boolean hasId(final int memberId)
    {
        try
        {
            return number("ukehi.member.id", 0) == memberId;
        }
        catch (final IllegalStateException ignore)
        {
            // No member starts with such an id, and other members can be asked all the same.
            return false;
        }
    }
}
