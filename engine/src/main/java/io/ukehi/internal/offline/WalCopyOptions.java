package io.ukehi.internal.offline;

import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Options of {@code ukehi wal convert} and {@code salvage}. */
final class WalCopyOptions
{
    @Parameters(index = "0", paramLabel = "DIR", description = "Data directory; the command does not change it.")
    private Path source;

    @Parameters(index = "1", paramLabel = "TARGET", description = "Directory for the copy: new, or empty.")
    private Path target;

    @Option(names = "--member", paramLabel = "ID",
        description = "Member that owns the copy, if DIR does not say. Default: the first one that starts on it.")
    private int memberId;

    @Option(names = "--group", paramLabel = "ID", description = "Raft group of that member; default ${DEFAULT-VALUE}.")
    private int groupId = 0;

    @Option(names = "--cluster", paramLabel = "ID", description = "Cluster of that member; default ${DEFAULT-VALUE}.")
    private long clusterId = 1;

    @Option(names = "--term-seen", paramLabel = "TERM",
        description = "Highest term that any member has seen; needed if term and vote of DIR are lost.")
    private long termSeen;

    @Option(names = "--segment-length", paramLabel = "BYTES",
        description = "Length of the copy's segments; default: as in DIR, or 64 MiB.")
    private int segmentLength;

    @Mixin
    private WalPolicy policy;

    Path source()
    {
        return source;
    }

    Path target()
    {
        return target;
    }

    /** Copies. The policy, if the user names one, decides whether damage may end the copy. */
    WalCopy.Result copy(final boolean mayLeaveOut)
    {
        if (segmentLength < 0 || 0 != segmentLength % 4096)
        {
            throw new IllegalStateException("--segment-length must be a multiple of 4096: " + segmentLength);
        }
        final WalCopy copy = new WalCopy()
            .segmentLength(segmentLength)
            .termSeen(termSeen)
            .newLogId(ThreadLocalRandom.current().nextLong() | 1)
            .mayLeaveOut(policy.mayLeaveOut(mayLeaveOut));
        if (memberId > 0)
        {
            copy.owner(clusterId, groupId, memberId);
        }
        return copy.copy(source, target);
    }
}
