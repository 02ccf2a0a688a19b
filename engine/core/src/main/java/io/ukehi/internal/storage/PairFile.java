package io.ukehi.internal.storage;

import io.ukehi.internal.os.FileErrors;
import io.ukehi.log.StorageException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import java.util.zip.CRC32C;

/**
 * Keys and values in a temporary file, however many there are. The last value of a key counts, at the place of its
 * first. The file has no name, and the garbage collector gives up its room when nothing refers to it any more.
 * <pre>
 *   key length i32 | value length i32, or -1 for null | key | value     for each pair, and then the index
 * </pre>
 * One thread writes. The finished list may be read on any.
 */
public final class PairFile
{
    private static final int HEAD_LENGTH = 2 * Integer.BYTES;
    private static final int BUFFER_LENGTH = 64 * 1024;
    /** The index has a position and two slots for each pair, and must fit into one mapping. */
    private static final int INDEX_LENGTH_PER_PAIR = 3 * Long.BYTES;
    private static final int MAX_COUNT = Integer.MAX_VALUE / INDEX_LENGTH_PER_PAIR;

    private final FileChannel channel;
    private final DataOutputStream out;
    private int count;

    /** @throws StorageException here and in all methods, if the temporary directory has no room. */
    public PairFile()
    {
        try
        {
            channel = FileChannel.open(Files.createTempFile("ukehi-rows", null),
                StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
        }
        catch (final IOException ex)
        {
            throw failure(ex);
        }
        out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_LENGTH));
    }

    private static StorageException failure(final IOException cause)
    {
        return new StorageException("cannot keep the rows of a bulk command in the directory java.io.tmpdir: " +
            FileErrors.explain(cause), cause);
    }

    /** Adds a pair, whose value may be null. */
    public void put(final byte[] key, final byte[] value)
    {
        try
        {
            if (++count > MAX_COUNT)
            {
                throw new IOException("there are more than " + MAX_COUNT);
            }
            out.writeInt(key.length);
            out.writeInt(null == value ? -1 : value.length);
            out.write(key);
            out.write(null == value ? new byte[0] : value);
        }
        catch (final IOException ex)
        {
            throw failure(ex);
        }
    }

    /** Ends the writing, and returns a list that reads each pair when it is asked for. */
    public <T> List<T> finish(final BiFunction<byte[], byte[], T> decoder)
    {
        final LongBuffer positions = index();
        return new AbstractList<>()
        {
            @Override
            public T get(final int number)
            {
                final long position = positions.get(number);
                final ByteBuffer head = read(position, HEAD_LENGTH);
                final int keyLength = head.getInt();
                final int valueLength = head.getInt();
                final byte[] bytes = read(position + HEAD_LENGTH, keyLength + Math.max(0, valueLength)).array();
                return decoder.apply(Arrays.copyOf(bytes, keyLength),
                    valueLength < 0 ? null : Arrays.copyOfRange(bytes, keyLength, bytes.length));
            }

            @Override
            public int size()
            {
                return positions.limit();
            }
        };
    }

    /** The position of each key's last pair. A hash table finds the keys, with hash and number in each slot. */
    private LongBuffer index()
    {
        try
        {
            out.flush();
            final long end = channel.position();
            // A store into a mapping cannot report a full disk, so the room is taken first.
            for (int i = 0; i < count * INDEX_LENGTH_PER_PAIR; i += Long.BYTES)
            {
                out.writeLong(0);
            }
            out.flush();
            final LongBuffer index =
                channel.map(FileChannel.MapMode.READ_WRITE, end, (long)count * INDEX_LENGTH_PER_PAIR).asLongBuffer();
            final LongBuffer positions = index.slice(0, count);
            final LongBuffer slots = index.slice(count, 2 * count);
            final DataInputStream in =
                new DataInputStream(new BufferedInputStream(Channels.newInputStream(channel.position(0))));
            for (long position = 0; position < end;)
            {
                final byte[] key = new byte[in.readInt()];
                final int valueLength = Math.max(0, in.readInt());
                in.readFully(key);
                in.skipNBytes(valueLength);
                enter(key, position, positions, slots);
                position += HEAD_LENGTH + key.length + valueLength;
            }
            return positions.flip();
        }
        catch (final IOException ex)
        {
            throw failure(ex);
        }
    }

    private void enter(final byte[] key, final long position, final LongBuffer positions, final LongBuffer slots)
    {
        final CRC32C crc = new CRC32C();
        crc.update(key);
        int slot = (int)(crc.getValue() % slots.limit());
        for (; 0 != slots.get(slot); slot = (slot + 1) % slots.limit())
        {
            final int number = (int)slots.get(slot) - 1;
            if (slots.get(slot) >>> Integer.SIZE == crc.getValue() && Arrays.equals(key, keyAt(positions.get(number))))
            {
                positions.put(number, position);
                return;
            }
        }
        slots.put(slot, crc.getValue() << Integer.SIZE | positions.put(position).position());
    }

    private byte[] keyAt(final long position)
    {
        return read(position + HEAD_LENGTH, read(position, Integer.BYTES).getInt()).array();
    }

    private ByteBuffer read(final long position, final int length)
    {
        final ByteBuffer bytes = ByteBuffer.allocate(length);
        try
        {
            while (bytes.hasRemaining())
            {
                if (channel.read(bytes, position + bytes.position()) < 0)
                {
                    throw new EOFException();
                }
            }
            return bytes.flip();
        }
        catch (final IOException ex)
        {
            throw failure(ex);
        }
    }
}
