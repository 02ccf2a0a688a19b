package io.ukehi.replay;

import io.ukehi.internal.storage.PairFile;
import io.ukehi.log.StorageException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the rows that one call changes, each with its last value, in the order of their first changes. The rows of a
 * bulk command go into a temporary file, and are decoded only when somebody reads them. So the heap does not grow.
 */
final class StepRows
{
    private static final int MAX_HELD_LENGTH = 1024 * 1024;
    /** What the objects around a row take. */
    private static final int ROW_LENGTH = 256;

    /** Makes a row of its bytes. */
    @FunctionalInterface
    interface Decoder
    {
        ReplayStep.Row rowOf(int table, byte[] key, byte[] value);
    }

    private final Decoder decoder;
    /** The key here begins with the table's number. */
    private final Map<ByteBuffer, byte[]> held = new LinkedHashMap<>();
    private long heldLength;
    /** Null until the rows are too many to hold. */
    private PairFile file;
    /** A call that throws has failed, so a full disk is reported only after the call. */
    private StorageException failure;

    StepRows(final Decoder decoder)
    {
        this.decoder = decoder;
    }

    /** @param value null if the row is removed. */
    void put(final int table, final byte[] key, final byte[] value)
    {
        held.put(ByteBuffer.allocate(Integer.BYTES + key.length).putInt(table).put(key).flip(), value);
        heldLength += ROW_LENGTH + key.length + (null == value ? 0 : value.length);
        if (heldLength > MAX_HELD_LENGTH && hasFile())
        {
            spill();
        }
    }

    /** Without a temporary directory, as in a container that is read-only, the rows stay on the heap. */
    private boolean hasFile()
    {
        try
        {
            file = null == file ? new PairFile() : file;
        }
        catch (final StorageException ignore)
        {
            heldLength = 0;
        }
        return null != file;
    }

    private void spill()
    {
        try
        {
            held.forEach((key, value) -> file.put(key.array(), value));
        }
        catch (final StorageException ex)
        {
            failure = ex;
        }
        held.clear();
        heldLength = 0;
    }

    boolean isEmpty()
    {
        return held.isEmpty() && null == file;
    }

    /** Returns the rows as a list that never changes, and begins anew. */
    List<ReplayStep.Row> take()
    {
        if (null == file)
        {
            final List<ReplayStep.Row> rows =
                held.entrySet().stream().map(row -> decode(row.getKey().array(), row.getValue())).toList();
            held.clear();
            heldLength = 0;
            return rows;
        }
        spill();
        final PairFile whole = file;
        file = null;
        try
        {
            return null != failure ? List.of() : whole.finish(this::decode);
        }
        catch (final StorageException ex)
        {
            failure = ex;
            return List.of();
        }
    }

    /** Throws if rows were lost, before anybody gets their step. */
    void check()
    {
        if (null != failure)
        {
            throw failure;
        }
    }

    private ReplayStep.Row decode(final byte[] key, final byte[] value)
    {
        return decoder.rowOf(ByteBuffer.wrap(key).getInt(), Arrays.copyOfRange(key, Integer.BYTES, key.length), value);
    }
}
