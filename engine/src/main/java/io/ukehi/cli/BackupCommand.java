package io.ukehi.cli;

import io.ukehi.client.ClientContext;
import io.ukehi.codecs.client.NodeRole;
import io.ukehi.internal.offline.BackupFile;
import io.ukehi.internal.offline.BackupText;
import io.ukehi.internal.options.ClusterCommand;
import io.ukehi.internal.snapshot.BackupReader;
import io.ukehi.node.NodeContext;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.json.JSONObject;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ukehi backup FILE}: the cluster's state at one index, while commands go on. */
@Command(
    name = "backup",
    description = "Stores the cluster's state in a file, while the cluster goes on. The file gets its name when it " +
        "is complete and verified. A member sends it over HTTP: a follower, if one answers. Name a single member " +
        "with -e to choose it.",
    mixinStandardHelpOptions = true)
final class BackupCommand extends ClusterCommand
{
    /** A member that has not even begun a snapshot after this time will not take one. */
    private static final long IDLE_LIMIT_NS = TimeUnit.SECONDS.toNanos(30);
    /** A member answers within 5 s, and sends a backup without pauses. */
    private static final int READ_TIMEOUT_MS = 30_000;

    @Option(
        names = "--token",
        paramLabel = "TOKEN",
        description = "The member's ukehi.http.token, or @FILE for a file with it. Default: the property " +
            "ukehi.http.token, or the variable UKEHI_HTTP_TOKEN.")
    private String token;

    @Option(names = "--check", description = "Makes no backup, but verifies FILE and prints what it contains.")
    private boolean isCheck;

    @Parameters(index = "0", paramLabel = "FILE", description = "The backup. An earlier file is replaced.")
    private Path file;

    @Override
    public Integer call() throws IOException
    {
        if (isCheck)
        {
            try (InputStream in = Files.newInputStream(file))
            {
                final BackupReader backup = new BackupReader(in);
                backup.verify();
                BackupText.print(file, backup.manifest(), output);
            }
            return 0;
        }
        final String secret = secret();
        final List<HttpStatus.Answer> members = members();
        final HttpStatus.Answer source = members.getFirst();
        // Entries that another member knows to be committed must be in the backup too.
        long index = members.stream().mapToLong(member -> member.status().commitIndex()).max().orElseThrow();
        long idleSinceNs = System.nanoTime();
        while (System.nanoTime() - idleSinceNs < IDLE_LIMIT_NS)
        {
            final HttpURLConnection request = ask(source, secret, index);
            switch (request.getResponseCode())
            {
                case HttpURLConnection.HTTP_OK ->
                {
                    store(request);
                    return 0;
                }
                case HttpURLConnection.HTTP_ACCEPTED ->
                {
                    final JSONObject answer = new JSONObject(textOf(request.getInputStream()));
                    index = answer.getLong("index");
                    idleSinceNs = answer.getBoolean("isTaken") ? System.nanoTime() : idleSinceNs;
                }
                default -> throw new IllegalStateException(
                    "member " + source.status().nodeId() + " makes no backup: " + textOf(request.getErrorStream()));
            }
        }
        throw new IllegalStateException("member " + source.status().nodeId() + " has no snapshot at index " + index +
            " and takes none: its log says why, for example a full disk. Or ask another member with -e");
    }

    private String secret() throws IOException
    {
        final String given = null == token ? new NodeContext().httpToken() : token;
        if (null == given || given.isEmpty())
        {
            throw new IllegalStateException("a backup needs the token of the members: set ukehi.http.token on them, " +
                "and --token or UKEHI_HTTP_TOKEN here");
        }
        return given.startsWith("@") ? Files.readString(Path.of(given.substring(1))).strip() : given;
    }

    /** Members that answer over HTTP, the best source of a backup first: followers, and of these the most advanced. */
    private List<HttpStatus.Answer> members()
    {
        final ClientContext context = cluster.context();
        final List<HttpStatus.Answer> members = HttpStatus.ask(context, cluster.timeoutNs()).stream()
            .filter(Objects::nonNull)
            .sorted(Comparator
                .comparing((HttpStatus.Answer member) -> NodeRole.FOLLOWER != member.status().role())
                .thenComparing(member -> NodeRole.LEADER != member.status().role())
                .thenComparing(member -> -member.status().appliedIndex()))
            .toList();
        if (members.isEmpty())
        {
            throw new IllegalStateException("no member answers over HTTP at " + context.endpoints() + ". By default " +
                "a member answers only on its own machine: run this there, or set ukehi.http.endpoint on the member");
        }
        if (1 < members.stream().map(member -> member.status().identity()).filter(id -> 0 != id).distinct()
            .count())
        {
            throw new IllegalStateException("these members belong to different clusters: name one with -e");
        }
        return members;
    }

    private static HttpURLConnection ask(final HttpStatus.Answer member, final String secret, final long index)
        throws IOException
    {
        final URI uri = URI.create("http://" + member.host() + ":" + member.port() + member.prefix() +
            "/admin/backup?index=" + index);
        final HttpURLConnection request = (HttpURLConnection)uri.toURL().openConnection();
        request.setRequestMethod("POST");
        request.setRequestProperty("Authorization", "Bearer " + secret);
        request.setConnectTimeout(READ_TIMEOUT_MS);
        request.setReadTimeout(READ_TIMEOUT_MS);
        return request;
    }

    private void store(final HttpURLConnection request) throws IOException
    {
        try (InputStream in = request.getInputStream())
        {
            final BackupReader backup = new BackupReader(in);
            BackupFile.store(backup, file);
            BackupText.print(file, backup.manifest(), output);
        }
    }

    private static String textOf(final InputStream in) throws IOException
    {
        return null == in ? "no reason given" : new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
    }
}
