package io.ukehi.internal.client.link;

import io.aeron.CommonContext;
import io.ukehi.internal.aeron.driver.DriverFiles;
import io.ukehi.internal.aeron.driver.NamedDirectory;
import io.ukehi.internal.shm.DriverCounters;
import io.ukehi.internal.shm.MemberDriver;

import java.util.List;

/**
 * Finds the media driver of a member on this machine. Any thread.
 *
 * @param namedDirectory the directory in the client's settings, which ends the search; null for none.
 */
public record DriverSearch(String namedDirectory, long clusterId, int groupId)
{
    /**
     * The directories in which a member's driver may be; several if members of several clusters have these ids. A
     * driver in Aeron's default directory is the last resort unless the member uses it, because any program may have
     * started that one. The directory of a member of another user must be named, since anybody can create one.
     */
    public List<String> find(final int memberId)
    {
        if (null != namedDirectory)
        {
            return List.of(namedDirectory);
        }
        final String standard = CommonContext.getAeronDirectoryName();
        final List<String> own = hasMember(standard, memberId) ? List.of() :
            MemberDriver.find(standard, memberId).stream().filter(name -> hasMember(name, memberId)).toList();
        return own.isEmpty() ? List.of(standard) : own;
    }

    /** As {@link #find}, for a client that reaches all members through one driver. */
    public List<String> findAll(final List<ClientEndpoint> members)
    {
        final String standard = CommonContext.getAeronDirectoryName();
        final List<String> own = members.stream().filter(ClientEndpoint::isIpc)
            .flatMap(member -> find(member.memberId()).stream()).filter(name -> !standard.equals(name)).toList();
        return own.isEmpty() ? List.of(standard) : own;
    }

    /** Whether a driver has lately run in a directory, with the member on it. */
    boolean hasMember(final String directoryName, final int memberId)
    {
        return NamedDirectory.isActive(directoryName) &&
            1 == DriverFiles.read(directoryName, files -> hasMember(files, memberId) ? 1 : 0);
    }

    boolean hasMember(final DriverFiles files, final int memberId)
    {
        return DriverCounters.hasMember(files.counters(), clusterId, groupId, memberId);
    }
}
