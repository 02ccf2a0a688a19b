package io.ukehi.internal.cli.common;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * Standard output that remembers why a write failed: a {@link PrintStream} only knows that one did. A script that
 * writes to a file on a full disk must not take a part of the output for all of it.
 */
public final class StandardOutput extends FilterOutputStream
{
    private IOException failure;

    public StandardOutput(final OutputStream out)
    {
        super(out);
    }

    /** Replaces {@link System#out}. */
    public static StandardOutput install()
    {
        final StandardOutput output = new StandardOutput(new FileOutputStream(FileDescriptor.out));
        final Charset charset = charset(System.out.charset());
        System.setOut(new PrintStream(output, true, charset));
        System.setErr(new PrintStream(new FileOutputStream(FileDescriptor.err), true, charset(System.err.charset())));
        return output;
    }

    /** Without a locale a JVM prints question marks for all but ASCII; terminals and files have UTF-8 nearly always. */
    private static Charset charset(final Charset ofLocale)
    {
        return StandardCharsets.US_ASCII.equals(ofLocale) ? StandardCharsets.UTF_8 : ofLocale;
    }

    @Override
    public void write(final int b) throws IOException
    {
        write(new byte[]{(byte)b}, 0, 1);
    }

    @Override
    public void write(final byte[] bytes, final int offset, final int length) throws IOException
    {
        try
        {
            out.write(bytes, offset, length);
        }
        catch (final IOException ex)
        {
            failure = null == failure ? ex : failure;
            throw ex;
        }
    }

    /**
     * Exit code of a command after all its output. Prints a message if not all could be written.
     *
     * @param code   the exit code of the command itself.
     * @param ofLoss the exit code that replaces 0 if not all could be written.
     */
    public int exitCode(final int code, final int ofLoss)
    {
        final String reason = null == failure ? "" : String.valueOf(failure.getMessage());
        // A reader that closes the pipe early, as head does, is no failure.
        if (null == failure || reason.toLowerCase(Locale.ROOT).contains("broken pipe"))
        {
            return code;
        }
        System.err.println("ukehi: the output is incomplete, because standard output could not be written: " + reason);
        return 0 == code ? ofLoss : code;
    }
}
