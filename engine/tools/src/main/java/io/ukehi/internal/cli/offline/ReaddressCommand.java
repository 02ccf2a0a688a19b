package io.ukehi.internal.cli.offline;

import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.replica.AddressOverrides;
import io.ukehi.internal.settings.NodeAddress;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.log.StorageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * {@code ukehi members readdress DIR MEMBERS}: for a cluster whose machines all restarted with new addresses. It does
 * not change the log: an entry that no leader has written could contradict one that a leader has.
 */
@Command(
    name = "readdress",
    description = "Tells a stopped member the new addresses of all members, if so many have moved that no leader " +
        "can be elected. Changes its data directory, but not the log. Run it for each member; you may repeat it. If " +
        "a leader can be elected, use \"ukehi members add\".")
public final class ReaddressCommand implements Callable<Integer>
{
    @Mixin
    private StoppedMember member;

    @Parameters(
        index = "1",
        paramLabel = "MEMBERS",
        description = "All members, as in ukehi.members: ID=HOST:PEERPORT:CLIENTPORT, separated by commas.")
    private String members;

    @Override
    public Integer call() throws IOException
    {
        try (FileStorage storage = member.open())
        {
            final IdentityFile.Identity owner = WalReader.inspect(storage).identity();
            if (null == owner)
            {
                throw new IllegalStateException(member.directory + " does not name its member: its file \"" +
                    IdentityFile.FILE_NAME + "\" is damaged");
            }
            final LogEnd end = LogEnd.read(member.directory, storage, owner, 0);
            final Configuration current = end.members();
            if (null == current)
            {
                throw new StorageException("neither log nor snapshot names the members: the member takes them from " +
                    "ukehi.members, so correct them there");
            }
            final Map<Integer, String> endpoints = endpoints(current);
            for (final int id : current.members())
            {
                final String before = current.endpoint(id);
                final String after = endpoints.get(id);
                System.out.println("member " + id + ": " + before + (before.equals(after) ? "" : " -> " + after));
            }
            if (!member.isAgreedTo())
            {
                return 1;
            }
            AddressOverrides.of(current, end.index(), endpoints).store(storage);
            member.output.print("Member " + owner.memberId() + " uses these addresses from its next start. It " +
                "listens at its own address in ukehi.members, or at ukehi.listen.host. Do the same for the others.",
                "memberId", owner.memberId(), "isChanged", true);
            return 0;
        }
    }

    /** The given addresses, which must be those of exactly the members. */
    private Map<Integer, String> endpoints(final Configuration current)
    {
        final List<String> problems = new ArrayList<>();
        final Map<Integer, String> endpoints = NodeAddress.parse(members, problems).stream().collect(
            Collectors.toMap(NodeAddress::id, NodeAddress::endpoint, (first, second) -> first));
        if (problems.isEmpty())
        {
            for (final int id : current.members())
            {
                if (!endpoints.containsKey(id))
                {
                    problems.add("member " + id + " (" + current.endpoint(id) + ") is missing: name all members");
                }
            }
            for (final int id : endpoints.keySet())
            {
                if (!current.isMember(id))
                {
                    problems.add("there is no member " + id + ": add it with \"ukehi members add\" once there is a " +
                        "leader");
                }
            }
        }
        if (!problems.isEmpty())
        {
            throw new IllegalStateException("invalid request:\n  " + String.join("\n  ", problems));
        }
        return endpoints;
    }
}
