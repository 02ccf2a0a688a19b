package io.ukehi.internal.log;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageFile;
import io.ukehi.log.StorageException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;

/**
 * Stores the new addresses that an operator has given the members of a cluster whose machines all restarted with new
 * ones. They are in a separate file because only a leader may change the log. The file holds two copies: see
 * {@link TwoCopyFile}. After the first 16 bytes:
 * <pre>
 *   16              24      28
 *  +---------------+-------+---------------------------+-------------------+
 *  |  index   i64  |length | ASCII text, compressed    | zeros up to 512   |
 *  +---------------+-------+---------------------------+-------------------+
 * </pre>
 * The index is the last one of the log when the text was written. The package {@code node} interprets the text. The
 * file is always written as a new one and renamed, so a crash leaves the old or the new text. Most directories have no
 * such file.
 */
public final class AddressFile
{
    /** Name in the data directory. */
    public static final String FILE_NAME = "addresses";

    /** "UKAD". */
    private static final int MAGIC = 0x44414B55;
    private static final int INDEX_OFFSET = TwoCopyFile.BODY_OFFSET;
    private static final int LENGTH_OFFSET = INDEX_OFFSET + Long.BYTES;
    private static final int TEXT_OFFSET = LENGTH_OFFSET + Integer.BYTES;
    private static final int MAX_PACKED_LENGTH = StorageFile.SECTOR_LENGTH - TEXT_OFFSET;

    /**
     * What a file holds.
     *
     * @param index last one of the log when it was written.
     * @param text  for the node.
     */
    public record Content(long index, String text)
    {
    }

    private AddressFile()
    {
    }

    /**
     * Writes the file, or replaces it; durable on return.
     *
     * @throws IllegalArgumentException if the text is too long.
     */
    public static void write(final Storage storage, final Content content)
    {
        final byte[] packed = pack(content.text().getBytes(US_ASCII));
        if (packed.length > MAX_PACKED_LENGTH)
        {
            throw new IllegalArgumentException("the addresses are too long together: " + packed.length +
                " bytes when compressed, at most " + MAX_PACKED_LENGTH);
        }
        TwoCopyFile.create(storage, FILE_NAME, MAGIC, record ->
        {
            record.putLong(INDEX_OFFSET, content.index(), LITTLE_ENDIAN);
            record.putInt(LENGTH_OFFSET, packed.length, LITTLE_ENDIAN);
            record.putBytes(TEXT_OFFSET, packed);
        });
    }

    /**
     * Reads the file.
     *
     * @return null if there is none.
     * @throws StorageException if it is damaged.
     */
    public static Content read(final Storage storage)
    {
        return TwoCopyFile.existsIn(storage, FILE_NAME) ? inspect(storage) : null;
    }

    /** As {@link #read}, but leaves the rest of an unfinished write in the directory. */
    public static Content inspect(final Storage storage)
    {
        if (!storage.exists(FILE_NAME))
        {
            return null;
        }
        try (TwoCopyFile file = TwoCopyFile.openToRead(storage, FILE_NAME, MAGIC))
        {
            final int length = 0 == file.read() ? -1 : file.record.getInt(LENGTH_OFFSET, LITTLE_ENDIAN);
            if (length < 0 || length > MAX_PACKED_LENGTH)
            {
                throw damaged(null);
            }
            final byte[] packed = new byte[length];
            file.record.getBytes(TEXT_OFFSET, packed);
            return new Content(file.record.getLong(INDEX_OFFSET, LITTLE_ENDIAN), unpack(packed));
        }
    }

    /** Removes the file, if there is one; durable on return. */
    public static void delete(final Storage storage)
    {
        if (TwoCopyFile.existsIn(storage, FILE_NAME))
        {
            storage.delete(FILE_NAME);
            storage.fsyncDirectory();
        }
    }

    private static byte[] pack(final byte[] text)
    {
        final Deflater deflater = new Deflater(Deflater.BEST_COMPRESSION, true);
        deflater.setInput(text);
        deflater.finish();
        final ByteArrayOutputStream packed = new ByteArrayOutputStream();
        final byte[] part = new byte[StorageFile.SECTOR_LENGTH];
        while (!deflater.finished())
        {
            packed.write(part, 0, deflater.deflate(part));
        }
        deflater.end();
        return packed.toByteArray();
    }

    private static String unpack(final byte[] packed)
    {
        final Inflater inflater = new Inflater(true);
        // With one additional byte, as Inflater requires.
        final InputStream bytes = new ByteArrayInputStream(Arrays.copyOf(packed, packed.length + 1));
        try (InputStream text = new InflaterInputStream(bytes, inflater))
        {
            return new String(text.readAllBytes(), US_ASCII);
        }
        catch (final IOException ex)
        {
            throw damaged(ex);
        }
        finally
        {
            inflater.end();
        }
    }

    private static StorageException damaged(final Exception cause)
    {
        return new StorageException("the file \"" + FILE_NAME + "\" of the data directory is damaged: run \"ukehi" +
            " members readdress\" on the directory again, or delete the file", cause);
    }
}
