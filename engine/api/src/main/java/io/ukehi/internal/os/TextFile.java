package io.ukehi.internal.os;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/**
 * Reads a text file that a person gives us, as editors and shells save it: in UTF-8, or in the encoding that its byte
 * order mark names, and with any kind of line end. Files may have been joined, so a mark may begin any line.
 * <p>
 * A comment may be in any encoding, and only the caller knows what a comment is. So wrong bytes do not fail here. The
 * caller asks {@link #isReadable} about each line that it uses.
 */
public final class TextFile
{
    /** For the message about a line that is not readable. */
    public static final String NOT_UTF_8 = "is not in UTF-8: save the file in that encoding";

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
            return reader(new ByteArrayInputStream(bytes)).readAllAsString()
                .replace("\r\n", "\n").replace('\r', '\n').replaceAll("(?m)^" + BYTE_ORDER_MARK + "+", "");
        }
    }

    /** Whether all bytes of a part of the text were valid in the file's encoding. */
    public static boolean isReadable(final String text)
    {
        return text.indexOf(REPLACEMENT) < 0 && text.indexOf(0) < 0;
    }

    /**
     * Decodes a stream. Wrong bytes become the character zero, which no text contains. An exception would not tell
     * their line, because a reader decodes ahead.
     */
    @SuppressWarnings("deprecation") // The builder needs Commons IO 2.12, and a program may bring an older one.
    public static BufferedReader reader(final InputStream bytes) throws IOException
    {
        final BOMInputStream in = new BOMInputStream(bytes, ByteOrderMark.UTF_8,
            ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE, ByteOrderMark.UTF_32LE, ByteOrderMark.UTF_32BE);
        final Charset charset = Charset.forName(Objects.requireNonNullElse(in.getBOMCharsetName(), "UTF-8"));
        return new BufferedReader(new InputStreamReader(
            in, charset.newDecoder().onMalformedInput(CodingErrorAction.REPLACE).replaceWith("\0")));
    }
}
