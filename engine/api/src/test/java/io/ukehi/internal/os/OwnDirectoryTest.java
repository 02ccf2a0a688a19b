package io.ukehi.internal.os;

import io.ukehi.OtherUser;
import io.ukehi.fencing.FileFencingGuard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class OwnDirectoryTest
{
    @TempDir
    private Path base;
    private Path precious;

    @BeforeEach
    void makeFileThatMustStay() throws IOException
    {
        precious = Files.createFile(Files.createDirectory(base.resolve("closed")).resolve("precious"));
    }

    @Test
    void shouldDeleteLinksAndNotTheirTargets() throws IOException
    {
        final Path tree = base.resolve("tree");
        Files.createSymbolicLink(Files.createDirectories(tree.resolve("a/b")).resolve("link"), precious.getParent());
        assertTrue(OwnDirectory.delete(tree));
        assertTrue(OwnDirectory.delete(Files.createSymbolicLink(tree, precious.getParent())));
        assertTrue(OwnDirectory.delete(tree), "it is gone already");
        assertTrue(Files.exists(precious));
    }

    @Test
    void shouldLeaveWhatItHasNotMade() throws IOException
    {
        final Path made = Files.createFile(precious.resolveSibling("made"));
        assertFalse(OwnDirectory.delete(base, file -> !file.equals(Path.of("closed", "precious"))));
        assertTrue(Files.exists(precious) && Files.notExists(made));
    }

    @Test
    void shouldNeitherEnterNorAdoptADirectoryOfAnotherUser() throws IOException
    {
        OtherUser.share(base);
        final Path theirs = OtherUser.plant(precious.getParent());
        assertFalse(OwnDirectory.delete(theirs));
        assertFalse(OwnDirectory.delete(base));
        assertTrue(Files.exists(precious));
        assertThrows(IOException.class, () -> OwnDirectory.adopt(theirs));
        assertThrows(IOException.class, () -> OwnDirectory.adopt(theirs.resolve("below")));
        assertTrue(Files.notExists(theirs.resolve("below")));
    }

    @Test
    void shouldAdoptOnlyARealDirectoryAndCloseIt() throws IOException
    {
        final Path link = Files.createSymbolicLink(base.resolve("link"), precious.getParent());
        assertThrows(IOException.class, () -> OwnDirectory.adopt(link));
        assertThrows(IOException.class, () -> OwnDirectory.adopt(precious));
        for (final Path directory : List.of(precious.getParent(), base.resolve("new/inner")))
        {
            OwnDirectory.adopt(directory);
            assertEquals(OwnDirectory.HIDDEN, Files.getPosixFilePermissions(directory));
        }
    }

    @Test
    void shouldFindAPlantedPartBehindOwnLinks() throws IOException
    {
        OtherUser.share(base);
        final Path planted = OtherUser.plant(Files.createSymbolicLink(base.resolve("planted"), Path.of("closed")));
        final Path own = Files.createSymbolicLink(precious.resolveSibling("own"), Path.of("../planted"));
        for (final Path path : List.of(planted, planted.resolve("precious"), own.resolve("new/file")))
        {
            assertTrue(assertThrows(IOException.class, () -> LockedFile.create(path)).getMessage()
                .startsWith(planted + " belongs to another user"));
        }
        assertThrows(IOException.class, () -> FileFencingGuard.open(planted.resolve("precious")));

        // In a directory to which only its owner may write, that owner has chosen the file.
        FileOwners.refuseIfPlanted(OtherUser.plant(precious));
    }

    @Test
    void shouldNameTheTargetOfABrokenLink() throws IOException
    {
        final Path link = Files.createSymbolicLink(base.resolve("data"), base.resolve("disk/data"));
        final String expected = link + " is a link to " + base.resolve("disk/data") + ", which does not exist";
        for (final Executable use : List.<Executable>of(
            () -> Files.createDirectories(link), () -> Files.createDirectories(link.resolve("inner")),
            () -> TextFile.read(link.resolve("file")), () -> OwnDirectory.adopt(link.resolve("inner")),
            () -> OutputFile.check(link.resolve("file"), OutputFile.Access.USUAL)))
        {
            final String said = FileErrors.explain(assertThrows(IOException.class, use));
            assertTrue(said.startsWith(expected), said);
        }
    }
}
