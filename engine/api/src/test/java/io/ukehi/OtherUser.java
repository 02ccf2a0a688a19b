package io.ukehi;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Makes files of a user other than this one, as that user could in a directory to which all may write. Needs root. */
public final class OtherUser
{
    private static final int NOBODY = 65_534;
    private static final int SHARED_MODE = 0b1_111_111_111;

    private OtherUser()
    {
    }

    /** Gives a directory the mode of {@code /tmp}. It skips the test unless that runs as root. */
    public static Path share(final Path directory) throws IOException
    {
        assumeTrue(directory.getFileSystem().supportedFileAttributeViews().contains("unix") &&
            0 == (int)Files.getAttribute(directory, "unix:uid"), "needs root");
        return Files.setAttribute(directory, "unix:mode", SHARED_MODE);
    }

    /** Gives a file, a directory or a link itself to the other user. */
    public static Path plant(final Path file) throws IOException
    {
        return Files.setAttribute(file, "unix:uid", NOBODY, NOFOLLOW_LINKS);
    }
}
