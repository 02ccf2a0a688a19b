package io.ukehi.internal.os;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads a text file that a person gives us, as editors and shells save it: in UTF-8, in UTF-16, or in UTF-32 with a
 * byte order mark, and with any kind of line end. Files may have been joined, so a mark may begin any line.
 * <p>
 * A comment may be in any encoding, and only the caller knows what a comment is. So wrong bytes do not fail here. The
 * caller asks {@link #isReadable} about each line that it uses.
 */
public final class TextFile
{
    /** For the message about a line that is not readable. */
    public static final String NOT_UTF_8 =
        "is not in UTF-8: save the file in that encoding, or leave out all letters but ASCII";

    public static final char BYTE_ORDER_MARK = '\uFEFF';

    /** A wrong name, such as that of a log or a device, must not fill the heap. */
    private static final int MAX_MIB = 16;
    private static final char REPLACEMENT = '\uFFFD';

    private TextFile()
    {
    }

    /** The text of a file or pipe, without those marks, and with a line feed as each line end. */
    public static String read(final Path file) throws IOException
    {
        if (Files.isDirectory(file))
        {
            throw new IOException(file + " is a directory: name a file");
        }
        try (InputStream in = Files.newInputStream(file))
        {
            final byte[] bytes = in.readNBytes((MAX_MIB << 20) + 1);
            if (bytes.length > MAX_MIB << 20)
            {
                throw new IOException(file + " is longer than " + MAX_MIB + " MiB: check that it is the right file");
            }
            return new String(bytes, charset(bytes))
                .replace("\r\n", "\n").replace('\r', '\n').replaceAll("(?m)^" + BYTE_ORDER_MARK + "+", "");
        }
    }

    /** Whether all bytes of a part of the text were valid in the file's encoding. */
    public static boolean isReadable(final String text)
    {
        return text.indexOf(REPLACEMENT) < 0 && text.indexOf(0) < 0;
    }

    /** The encoding of a text, by its first four bytes. */
    public static Charset charset(final byte[] bytes)
    {
        final int b0 = at(bytes, 0);
        final int b1 = at(bytes, 1);
        if (0xFF == b0 && 0xFE == b1)
        {
            return 0 == at(bytes, 2) && 0 == at(bytes, 3) ? StandardCharsets.UTF_32LE : StandardCharsets.UTF_16LE;
        }
        if (0 == b0 && 0 == b1 && 0xFE == at(bytes, 2))
        {
            return StandardCharsets.UTF_32BE;
        }
        if (0xFE == b0 && 0xFF == b1 || 0 == b0 && b1 > 0)
        {
            return StandardCharsets.UTF_16BE;
        }
        return b0 > 0 && 0 == b1 ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_8;
    }

    /** A byte of the file; -1 after its end. */
    private static int at(final byte[] bytes, final int index)
    {
        return index < bytes.length ? bytes[index] & 0xFF : -1;
    }
}
