package io.ukehi.internal.offline;

import io.ukehi.internal.NodeAddress;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.records.IdentityFile;
import io.ukehi.internal.replica.AddressOverrides;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.log.StorageException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Gives a stopped member the new addresses of all members, if all machines restarted with new ones. It does not change
 * the log: an entry that no leader has written could contradict one that a leader has.
 */
public final class MemberReaddressing
{
    private final FileStorage storage;
    private final Configuration current;
    private final AddressOverrides overrides;

    private MemberReaddressing(
        final FileStorage storage, final Configuration current, final AddressOverrides overrides)
    {
        this.storage = storage;
        this.current = current;
        this.overrides = overrides;
    }

    /**
     * Reads the members from the directory, and changes nothing.
     *
     * @param directory data directory, which {@code storage} has opened.
     * @param storage   of the data.
     * @param owner     owner of the directory.
     * @param members   all members, as in {@code ukehi.members}.
     * @throws IllegalArgumentException if the list is invalid, or does not name exactly the members.
     * @throws StorageException         if the directory does not name the members.
     */
    public static MemberReaddressing prepare(
        final Path directory, final FileStorage storage, final IdentityFile.Identity owner, final String members)
    {
        final LogEnd end = LogEnd.read(directory, storage, owner, 0);
        final Configuration newest = end.members();
        if (null == newest)
        {
            throw new StorageException("neither log nor snapshot names the members: the member takes them from " +
                "ukehi.members, so correct them there");
        }
        return new MemberReaddressing(
            storage, newest, AddressOverrides.of(newest, end.index(), endpoints(newest, members)));
    }

    private static Map<Integer, String> endpoints(final Configuration current, final String members)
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
            throw new IllegalArgumentException(String.join("\n  ", problems));
        }
        return endpoints;
    }

    /** Ids of the members, rising. */
    public int[] members()
    {
        return current.members();
    }

    /** The address of a member in the log: {@code HOST:PEERPORT:CLIENTPORT}. */
    public String before(final int id)
    {
        return current.endpoint(id);
    }

    /** Its address from the next start on. */
    public String after(final int id)
    {
        return overrides.endpoints(current, 0).get(id);
    }

    /** Writes the addresses; durable on return. May be called again, also with other addresses. */
    public void store()
    {
        overrides.store(storage);
    }
}
