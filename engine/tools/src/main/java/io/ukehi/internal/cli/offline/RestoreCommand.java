package io.ukehi.internal.cli.offline;

import io.ukehi.internal.cli.common.Output;
import io.ukehi.internal.os.OutputFile;
import io.ukehi.internal.raft.Configuration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ukehi restore PATH --members LIST}: the data directories of a new cluster, from a backup or an archive. */
@Command(
    name = "restore",
    description = "Makes data directories of a new cluster from a backup, or from a moment of an archive. Start its " +
        "members on them as usual, with the same list. Members of the old cluster cannot join. Changes nothing if " +
        "a file is damaged, the list is wrong or a directory is not empty.")
public final class RestoreCommand implements Callable<Integer>
{
    private static final int HEX = 16;

    @Mixin
    private Output output;

    @Option(
        names = "--members",
        required = true,
        paramLabel = "LIST",
        description = "All members of the new cluster, as in ukehi.members: ID=HOST:PEERPORT:CLIENTPORT,...")
    private String members;

    @Option(
        names = "--directory",
        paramLabel = "DIR",
        description = "Where the directories are made: node-1, node-2, ... With --member, the data directory itself. " +
            "Default: ukehi-data, where members started beside it look.")
    private Path directory;

    @Option(
        names = "--member",
        paramLabel = "ID",
        description = "Makes the data directory of this member only, on its own machine.")
    private Integer member;

    @Option(
        names = "--identity",
        paramLabel = "HEX",
        description = "With --member, from the second machine on: the cluster's identity, which the first one has " +
            "printed. Never use it for another restore.")
    private String identity;

    @Mixin
    private RestoreTarget target;

    @Option(names = "--dry-run", description = "Verifies the files and prints the last command, but writes nothing.")
    private boolean isDryRun;

    @Parameters(index = "0", paramLabel = "PATH", description = "A file of \"ukehi backup\", or an archive.")
    private Path file;

    @Override
    public Integer call() throws IOException
    {
        final ClusterRestore restore = prepare();
        final Map<Integer, Path> directories = directories(restore.configuration());
        // Operators try moments before they move the old data away.
        for (final Path wanted : isDryRun ? List.<Path>of() : directories.values())
        {
            ClusterRestore.checkEmpty(wanted);
        }

        final List<Long> indexes = restore.groups().stream().map(GroupRestore::index).toList();
        restore.groups().stream().map(group -> group.archived).filter(Objects::nonNull).forEach(
            state -> (output.isJson() ? System.err : System.out).println("restoring " + state.describe()));
        if (isDryRun)
        {
            output.print("nothing was written", "index", indexes.getFirst(), "groups", indexes.size());
            return 0;
        }

        final Map<String, Object> made = new TreeMap<>();
        for (final Map.Entry<Integer, Path> wanted : directories.entrySet())
        {
            restore.restore(wanted.getKey(), wanted.getValue());
            made.put(wanted.getKey().toString(), wanted.getValue().toString());
        }
        final String name = Output.hex(restore.configuration().identity());
        final StringBuilder text = new StringBuilder("cluster " + name + " begins with the state " +
            (1 == indexes.size() ? "at index " + indexes.getFirst() + ":" :
            "of " + indexes.size() + " groups. Set ukehi.groups=" + indexes.size() + " for:"));
        made.forEach((id, path) -> text.append("\n  member ").append(id).append(": ").append(path));
        if (null != member && null == identity && restore.configuration().members().length > 1)
        {
            text.append("\nOn the machines of the other members, add --identity ").append(name);
            for (int id = 0; target.isGiven() && id < indexes.size(); id++)
            {
                text.append(0 == id ? ", and use" : "").append(" --to ").append(1 == indexes.size() ? "" : id + "=")
                    .append(indexes.get(id));
            }
        }
        output.print(text.toString(),
            "clusterIdentity", name, "index", indexes.getFirst(), "groups", indexes.size(), "directories", made);
        return 0;
    }

    private ClusterRestore prepare() throws IOException
    {
        if (OutputFile.isDash(file) || Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file))
        {
            throw new IllegalStateException("a restore verifies the backup before it uses it, and so cannot read it " +
                "from a pipe: save it as a file first");
        }
        if (target.isGiven() && Files.isRegularFile(file))
        {
            throw new IllegalStateException("a backup has only one state: leave out --to, or name an archive");
        }
        try
        {
            final long given = null == identity ? 0 : identityGiven();
            if (!Files.isDirectory(file))
            {
                return ClusterRestore.prepare(file, members, given);
            }
            final Configuration configuration = ClusterRestore.configurationOf(members, given);

            return ClusterRestore.prepare(target.statesIn(file), configuration, 0 != given);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new IllegalStateException("invalid request:\n  " + ex.getMessage());
        }
    }

    private long identityGiven()
    {
        if (null == member || !identity.matches("[0-9a-f]{16}") || 0 >= Long.parseUnsignedLong(identity, HEX))
        {
            throw new IllegalArgumentException("--identity goes with --member, and is what the first \"ukehi " +
                "restore\" has printed");
        }
        return Long.parseUnsignedLong(identity, HEX);
    }

    private Map<Integer, Path> directories(final Configuration configuration)
    {
        final Path root = null == directory ? Path.of("ukehi-data") : directory;
        final Map<Integer, Path> directories = new TreeMap<>();
        if (null == member)
        {
            for (final int id : configuration.members())
            {
                directories.put(id, root.resolve("node-" + id));
            }
        }
        else if (configuration.isMember(member))
        {
            directories.put(member, null == directory ? root.resolve("node-" + member) : directory);
        }
        else
        {
            throw new IllegalStateException("--members does not name member " + member);
        }
        return directories;
    }
}
