package io.ukehi.internal.cli;

import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.backup.BackupFile;
import io.ukehi.internal.cli.common.ClusterCommand;
import io.ukehi.internal.cli.common.Output;
import io.ukehi.internal.client.link.ClusterIdentities;
import io.ukehi.internal.http.HttpToken;
import io.ukehi.internal.os.OutputFile;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.node.NodeContext;
import io.ukehi.raft.MemberState;
import org.agrona.Strings;
import org.json.JSONObject;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** {@code ukehi backup FILE}: stores the cluster's state at one index, while the cluster goes on serving commands. */
@Command(
    name = "backup",
    description = "Stores the cluster's state in a file, while the cluster goes on. The file gets its name when it " +
        "is complete and verified. A member sends it over HTTP, or with security over HTTPS: a follower, if one " +
        "answers. Name a single member with -e to choose it. The file has all groups, each at an index of its own.")
final class BackupCommand extends ClusterCommand
{
    /** A member that has not even begun a snapshot after this time will not take one. */
    private static final long IDLE_LIMIT_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long PROGRESS_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    @Option(
        names = "--token",
        paramLabel = "TOKEN",
        description = "The member's ukehi.http.token, or @FILE for a file with it. Default: the property " +
            "ukehi.http.token, the variable UKEHI_HTTP_TOKEN, or the setting of this machine's member.")
    private String token;

    @Option(names = "--check", description = "Makes no backup, but verifies FILE and prints what it contains.")
    private boolean isCheck;

    @Option(
        names = "--stale",
        description = "Makes a backup also from members without a leader, whose state may be old.")
    private boolean isStale;

    @Option(
        names = "--plain",
        description = "Sends the token and the data unencrypted, also if the members or this client have security.")
    private boolean isPlain;

    @Parameters(index = "0", paramLabel = "FILE", converter = FileName.class,
        description = "The backup, or - for the standard output. An earlier one of this cluster is replaced.")
    private Path file;

    /** A path forgets its last slash, so a missing directory would become a file. */
    static final class FileName implements ITypeConverter<Path>
    {
        @Override
        public Path convert(final String text)
        {
            if (text.endsWith("/"))
            {
                throw new TypeConversionException("'" + text + "' is a directory: name a file in it");
            }
            return RootCommand.path(text);
        }
    }

    @Override
    public Integer call() throws IOException
    {
        if (isCheck)
        {
            print(file, BackupFile.verify(file).stream().map(BackupFile.Part::manifest).toList(), output);
            return 0;
        }
        prepare(file, output);
        final String secret = secret();
        final List<HttpStatus.Answer> answers = ask(cluster.given().groups(1));
        if (!HttpStatus.learnGroupCount(cluster, answers))
        {
            cluster.onSilence();
            throw noAnswer();
        }
        final List<ClientContext> groups = cluster.contextsOfKeys();
        print(file, BackupFile.store(file, groups.size(), i -> open(groups.get(i), secret), kept -> System.err.println(
            "ukehi: the earlier backup is of another cluster or history, so it stays as " + kept)), output);
        return 0;
    }

    /** Fails before the work begins if a backup cannot go to a file. */
    static void prepare(final Path file, final Output output) throws IOException
    {
        if (OutputFile.isTerminal(file))
        {
            throw new IllegalStateException("a backup is no text: name a file, or send the output into a pipe");
        }
        OutputFile.check(file, OutputFile.Access.PRIVATE);
        output.makeRoomFor(file);
    }

    private InputStream open(final ClientContext group, final String secret) throws IOException
    {
        List<HttpStatus.Answer> members = members(group);
        if (group.groups() > 1 && members.stream().allMatch(member -> 0 == member.status().commitIndex()))
        {
            // The group of a single member has no state before its first command. A session is enough.
            UkehiClient.connect(group).close();
            members = members(group);
        }
        final long deadlineNs = System.nanoTime() + cluster.timeoutNs();
        while (!isStale && members.stream().allMatch(member -> member.status().leaderId() <= 0))
        {
            if (System.nanoTime() - deadlineNs > 0)
            {
                throw new IllegalStateException("no member that answers over HTTP knows a leader, so its state may " +
                    "be old. Ask another member, or add --stale");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
            members = members(group);
        }
        // During an upgrade, or with an expired certificate, only some members can encrypt.
        final boolean mustBeSafe = !isPlain && !Strings.isEmpty(group.securityDirectoryName());
        final HttpStatus.Answer source = members.stream().filter(member -> !mustBeSafe || BackupRequests.isSafe(member))
            .findFirst().orElse(members.getFirst());
        // Entries that another member knows to be committed must be in the backup too.
        long index = members.stream()
            .mapToLong(member -> Math.max(member.status().commitIndex(), member.leaderCommitIndex()))
            .max().orElseThrow();
        final BackupRequests requests = new BackupRequests(source, secret, group.securityDirectoryName(), isPlain);
        long idleSinceNs = System.nanoTime();
        while (System.nanoTime() - idleSinceNs < IDLE_LIMIT_NS)
        {
            final HttpURLConnection request = requests.send(index);
            switch (request.getResponseCode())
            {
                case HttpURLConnection.HTTP_OK ->
                {
                    return new Progress(request.getInputStream(), request.getContentLengthLong());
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
        final String given = null == token ? cluster.local().literal(NodeContext.HTTP_TOKEN_PROP_NAME, "") : token;
        if (given.isEmpty())
        {
            throw new IllegalStateException("a backup needs the token of the members: set ukehi.http.token on them " +
                "(in a program also ukehi.http.endpoint), and --token or UKEHI_HTTP_TOKEN here");
        }
        if (null != token && HttpToken.isPath(token))
        {
            throw new IllegalStateException("--token is the name of a file: write @ before it");
        }
        return HttpToken.resolve(given);
    }

    /** Members that answer over HTTP, the best source of a backup first: followers, and of these the most advanced. */
    private List<HttpStatus.Answer> members(final ClientContext group)
    {
        final ClusterIdentities allowed = HttpStatus.allowedClusters(group);
        final List<HttpStatus.Answer> answers = ask(group).stream()
            .filter(member -> null != member && group.groupId() == member.groupId())
            .sorted(Comparator
                .comparing((HttpStatus.Answer member) -> MemberState.FOLLOWER != member.status().state())
                .thenComparing(member -> MemberState.LEADER != member.status().state())
                .thenComparing(member -> -member.status().appliedIndex()))
            .toList();
        if (answers.isEmpty())
        {
            throw noAnswer();
        }
        final List<HttpStatus.Answer> members =
            answers.stream().filter(member -> allowed.allows(member.status().identity())).toList();
        if (members.isEmpty())
        {
            throw new IllegalStateException("no member that answers over HTTP belongs to cluster " + allowed + " (" +
                ClientContext.CLUSTER_IDENTITY_PROP_NAME + "): member " + answers.getFirst().status().nodeId() +
                " belongs to cluster " + ClusterIdentities.text(answers.getFirst().status().identity()) +
                ". Correct the endpoints, or the setting if the cluster was restored");
        }
        if (1 < members.stream().map(member -> member.status().identity()).filter(id -> 0 != id).distinct()
            .count())
        {
            throw new IllegalStateException("these members belong to different clusters: name one with -e");
        }
        return members;
    }

    private List<HttpStatus.Answer> ask(final ClientContext context)
    {
        // If the endpoints are only a guess, their ids are a guess too.
        return HttpStatus.ask(context, cluster.local(), !context.tellsEndpointCount(), cluster.timeoutNs());
    }

    private IllegalStateException noAnswer()
    {
        return new IllegalStateException("no member answers over HTTP at " + cluster.given().endpoints() + ". By " +
            "default a member answers only on its own machine: run this there, or set ukehi.http.endpoint on it");
    }

    /** Says on standard error how far a long transfer is. */
    private static final class Progress extends FilterInputStream
    {
        private final long total;
        private long received;
        private long toldNs = System.nanoTime();

        Progress(final InputStream in, final long total)
        {
            super(in);
            this.total = total;
        }

        @Override
        public int read(final byte[] target, final int offset, final int length) throws IOException
        {
            final int count = in.read(target, offset, length);
            received += Math.max(0, count);
            if (System.nanoTime() - toldNs >= PROGRESS_INTERVAL_NS)
            {
                toldNs = System.nanoTime();
                System.err.println("ukehi: " + (received >> 20) + " of " + (total >> 20) + " MiB received");
            }
            return count;
        }
    }

    private static String textOf(final InputStream in) throws IOException
    {
        return null == in ? "no reason given" : new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    /** Prints what a file contains, a line for each group. */
    private static void print(final Path file, final List<SnapshotManifest> manifests, final Output output)
    {
        for (final SnapshotManifest manifest : manifests)
        {
            final Configuration members = Configuration.decode(manifest.members());
            final Map<String, Object> endpoints = new TreeMap<>();
            for (final int id : members.members())
            {
                endpoints.put(Integer.toString(id), members.endpoint(id));
            }
            final String identity = Output.hex(members.identity());
            output.print(file + (manifests.size() > 1 ? ", group " + manifest.groupId() : "") +
                ": the state at index " + manifest.index() + " of term " + manifest.term() + ", of cluster " +
                identity + " with members " + members + ", " + Math.ceilDiv(manifest.contentLength(), 1024) + " KiB",
                "file", file.toString(), "index", manifest.index(), "term", manifest.term(),
                "clusterId", manifest.clusterId(), "groupId", manifest.groupId(), "clusterIdentity", identity,
                "members", endpoints, "stateDigest", Output.hex(manifest.stateDigest()),
                "bytes", manifest.contentLength());
        }
    }
}
