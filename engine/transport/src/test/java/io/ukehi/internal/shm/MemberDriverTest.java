package io.ukehi.internal.shm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member's driver directory is found by the member's id alone, for every cluster and group. */
class MemberDriverTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldFindTheDirectoriesOfOneMemberOfAnyCluster() throws IOException
    {
        final String aeron = directory.resolve("aeron-some-user").toString();
        final List<String> ofMember = new ArrayList<>();
        for (final long clusterId : new long[] {1, 7, -7, Long.MIN_VALUE})
        {
            ofMember.add(create(aeron, clusterId, 2));
            create(aeron, clusterId, 12);
        }
        create(directory.resolve("aeron-some").toString(), 1, 2);
        Files.createDirectory(directory.resolve("aeron-some-user"));
        Files.createDirectory(directory.resolve("aeron-some-user-ukehi-2"));

        final List<String> found = MemberDriver.find(aeron, 2);

        ofMember.sort(null);
        assertEquals(ofMember, found);
    }

    @Test
    void shouldRecognizeAMembersDirectoryWithANumberOrInAnotherPlace()
    {
        final String name = MemberDriver.directoryName("/dev/shm/aeron-a", 1, 0, 1, Path.of("one"));
        assertTrue(MemberDriver.areOfOneMember(name, name.replace("/dev/shm", "/tmp") + ".2"));
        assertFalse(MemberDriver.areOfOneMember(
            name, MemberDriver.directoryName("/dev/shm/aeron-a", 1, 0, 1, Path.of("other"))));
    }

    @Test
    void shouldPassOverTheDirectoryOfAnotherUser() throws IOException
    {
        assumeTrue("root".equals(ProcessHandle.current().info().user().orElse(null)), "only root gives files away");
        final String aeron = directory.resolve("aeron-root").toString();
        Files.setOwner(Path.of(create(aeron, 1, 2)),
            directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
        assertEquals(List.of(), MemberDriver.find(aeron, 2));
    }

    @Test
    void shouldFindNothingWhereNobodyHasBeen()
    {
        assertEquals(List.of(), MemberDriver.find(directory.resolve("none").resolve("aeron").toString(), 1));
    }

    private String create(final String aeron, final long clusterId, final int memberId) throws IOException
    {
        final String name = MemberDriver.directoryName(aeron, clusterId, 0, memberId, directory.resolve("data"));
        Files.createDirectory(Path.of(name));
        return name;
    }
}
