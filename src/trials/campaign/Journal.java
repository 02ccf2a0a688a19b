package campaign;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The file in which the clients note all that they send and learn. It has no buffer, so a killed process has noted
 * each command that it has sent, and its successor continues the same file.
 * <pre>
 *   start ORIGIN                                             a process of the clients has begun
 *   op OP BEGIN KIND KEY OTHER AMOUNT CLIENT                 a command, before it is first sent
 *   done OP END STEP BALANCE LENGTH HASH INDEX TOKEN CLIENT  a reply; repetitions give further ones
 *   refused OP END STEP                                      the bank has refused it after this step
 *   never OP WHY                                             the client was told that it is not applied
 *   final OP STEP                                            it is applied by this step, or never
 *   unknown OP WHY                                           the client cannot learn its outcome
 *   resumed OP END                                           the named sender's last applied command
 *   inherited OP                                             a killed process has left it open
 *   read KIND BEGIN END KEY STEP BALANCE LENGTH HASH TOTAL MEMBER CLIENT
 *   message STEP LATE NEXT, missed FROM TO                   what the subscriber got about expired holds
 *   item KEY POSITION STEP OP                                the final lists
 *   wrong TEXT, stall BEGIN LENGTH, end
 * </pre>
 * Times are microseconds since 1970. They come from Linux's monotonic clock, which all processes share, plus the
 * origin that the first process has chosen.
 */
final class Journal
{
    private final RandomAccessFile file;
    private final Lines earlier;
    private final long originUs;

    Journal(final Path path) throws IOException
    {
        file = new RandomAccessFile(path.toFile(), "rw");
        // A kill can tear the last line. Its process has then not acted on that line.
        final String text = Files.readString(path);
        final String whole = text.substring(0, text.lastIndexOf('\n') + 1);
        file.setLength(whole.getBytes(UTF_8).length);
        file.seek(file.length());
        earlier = Lines.parse(whole);
        final List<Line> starts = earlier.all("start");
        originUs = starts.isEmpty() ?
            System.currentTimeMillis() * 1000 - System.nanoTime() / 1000 : starts.getFirst().at(1);
        note("start", originUs);
    }

    /** What the killed processes have noted. */
    Lines earlier()
    {
        return earlier;
    }

    long nowUs()
    {
        return originUs + System.nanoTime() / 1000;
    }

    synchronized void note(final Object... fields)
    {
        final String line = Stream.of(fields).map(String::valueOf).collect(Collectors.joining(" "));
        try
        {
            file.write((line.replace('\n', ' ') + '\n').getBytes(UTF_8));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
