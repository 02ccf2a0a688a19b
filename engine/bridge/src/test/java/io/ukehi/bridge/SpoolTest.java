package io.ukehi.bridge;

import io.aeron.cluster.client.ClusterException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.ukehi.bridge.ScriptedService.ascii;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

class SpoolTest
{
    private static final int LENGTH = 1024 * 1024;

    @TempDir
    Path directory;
    private Spool spool;

    @AfterEach
    void close()
    {
        CloseHelper.close(spool);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "missing"})
    void shouldReturnRecordsInOrderAlsoIfItCannotMakeItsFile(final String place)
    {
        final int count = Spool.HEAP_LENGTH / LENGTH + 4;
        final UnsafeBuffer record = new UnsafeBuffer(new byte[LENGTH]);
        spool = new Spool(directory.resolve(place).toString(), Long.MAX_VALUE);
        for (int i = 0; i < count; i++)
        {
            record.putInt(0, i);
            // The short ones still fit on the heap after long ones have gone to the file.
            spool.write(record, 0, LENGTH - 100 - i);
            spool.write(record, 0, Integer.BYTES);
        }
        for (int i = 0; i < 2 * count; i++)
        {
            final DirectBuffer read = spool.poll();
            assertEquals(i / 2, read.getInt(0));
            assertEquals(0 == i % 2 ? LENGTH - 100 - i / 2 : Integer.BYTES, read.capacity());
        }
        assertNull(spool.poll());
    }

    @Test
    void shouldGiveUpBeforeTheHeapIsFullIfTheDiskHasNoRoom()
    {
        final UnsafeBuffer record = new UnsafeBuffer(new byte[Spool.HEAP_LENGTH]);
        spool = new Spool(directory.resolve("missing").toString(), Spool.HEAP_LENGTH);
        spool.write(record, 0, record.capacity());
        assertThrows(ClusterException.class, () -> spool.write(record, 0, 1));
    }

    /** Makes a spool whose next record goes to a disk that has so much room beside the reserve. */
    private void fillHeap(final long maxHeapLength, final long room)
    {
        spool = new Spool(directory.toString(), maxHeapLength, ignore -> Spool.RESERVE_LENGTH + room - fileLength());
        spool.write(new UnsafeBuffer(new byte[Spool.HEAP_LENGTH]), 0, Spool.HEAP_LENGTH);
    }

    private long fileLength()
    {
        return null == spool.file ? 0 : assertDoesNotThrow(spool.file::size);
    }

    private void write(final String... records)
    {
        Stream.of(records).forEach(record -> spool.write(ascii(record), 0, record.length()));
    }

    private String poll()
    {
        final DirectBuffer record = spool.poll();
        return record.getStringWithoutLengthAscii(0, record.capacity());
    }

    @Test
    void shouldRefuseARecordWhoseBytesHaveChangedInTheFile() throws IOException
    {
        fillHeap(Spool.HEAP_LENGTH, 100);
        write("first", "second");
        spool.file.write(ByteBuffer.wrap(new byte[]{'t'}), spool.file.size() - 1);

        spool.poll();
        assertEquals("first", poll());
        assertEquals("the disk has returned other bytes than were written",
            assertThrows(UncheckedIOException.class, spool::poll).getCause().getMessage());
    }

    @ParameterizedTest
    @ValueSource(longs = {16, 19})
    void shouldGiveUpASnapshotBeforeItAndItsCopyWouldUseTheReserve(final long room)
    {
        fillHeap(Spool.HEAP_LENGTH, room);
        write("1234", "5678");
        assertThrows(ClusterException.class, () -> write("90"));
        assertEquals(8, fileLength());
    }

    @Test
    void shouldLoadASnapshotOnTheHeapWhereItWouldUseTheReserve()
    {
        fillHeap(Long.MAX_VALUE, 8);
        write("1234", "too long", "5678", "9");
        assertEquals(8, fileLength());

        spool.poll();
        assertEquals(List.of("1234", "too long", "5678", "9"), List.of(poll(), poll(), poll(), poll()));
    }

    @Test
    void shouldUseTheDiskSoonerIfTheHeapIsSmall()
    {
        spool = new Spool(directory.toString(), 4, ignore -> Long.MAX_VALUE);
        write("1234", "567");
        assertEquals(3, fileLength());
        assertEquals(List.of("1234", "567"), List.of(poll(), poll()));
    }
}
