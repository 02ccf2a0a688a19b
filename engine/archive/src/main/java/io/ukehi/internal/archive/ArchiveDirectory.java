package io.ukehi.internal.archive;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The directory of an archive, which several members may use at once. It needs no lock and no link, only an atomic
 * rename. Names are relative, with slashes. Any call may fail, or wait for ever, so the duty cycle makes none.
 */
public interface ArchiveDirectory
{
    /** A file that is being written. Closing it deletes it, unless it is published. */
    interface Draft extends AutoCloseable
    {
        void write(long position, ByteBuffer bytes) throws IOException;

        /** Gives the file its name, durably. If a file has that name already, that one stays. */
        void publish(String name) throws IOException;

        @Override
        void close();
    }

    /** The names in a directory, sorted; null if there is no such directory. */
    List<String> list(String directory) throws IOException;

    /** Creates a directory and those above it, unless they exist. */
    void create(String directory) throws IOException;

    long length(String name) throws IOException;

    InputStream open(String name) throws IOException;

    /** Begins a file in a directory that exists. */
    Draft draft(String name) throws IOException;

    /** Deletes a file or an empty directory. Does nothing if there is neither. */
    void delete(String name) throws IOException;

    /** The name as an operator would write it. */
    String pathOf(String name);
}
