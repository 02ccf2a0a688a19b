package io.ukehi.internal.cli.bridge;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The events of one start of a service. They go to a file, because a client may send millions of messages. */
final class Trace implements AutoCloseable
{
    private final Path file;
    private final DataOutputStream out;
    private final Map<String, Integer> lineNumbers = new HashMap<>();
    private final List<String> lines = new ArrayList<>();
    private long count;
    private boolean isClosed;
    private IOException failure;

    Trace(final Path file)
    {
        this.file = file;
        try
        {
            out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Any thread. Does nothing after {@link #close()}, because a service that hung may still return. */
    synchronized void add(final Event event)
    {
        try
        {
            if (!isClosed && null == failure)
            {
                write(event);
                count++;
            }
        }
        catch (final IOException ex)
        {
            // It must not count as an exception of the service.
            failure = ex;
        }
    }

    private void write(final Event event) throws IOException
    {
        out.writeLong(event.position());
        out.writeByte(event.kind().ordinal());
        out.writeLong(event.subject());
        out.writeBoolean(event.isLeader());
        out.writeInt(event.actions().size());
        for (final Action action : event.actions())
        {
            out.writeByte(action.kind().ordinal());
            out.writeLong(action.target());
            out.writeLong(action.value());
            out.writeInt(action.length());
            out.writeChar(action.head().length);
            out.write(action.head());
            if (null == lineNumbers.putIfAbsent(action.line(), lines.size()))
            {
                lines.add(action.line());
            }
            out.writeInt(lineNumbers.get(action.line()));
        }
    }

    @Override
    public synchronized void close() throws IOException
    {
        isClosed = true;
        out.close();
        if (null != failure)
        {
            throw failure;
        }
    }

    /** Ends the trace, and reads it from its beginning. */
    Reader read() throws IOException
    {
        close();
        return new Reader();
    }

    final class Reader implements AutoCloseable
    {
        private final DataInputStream in;
        private long left = count;

        private Reader() throws IOException
        {
            in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)));
        }

        /** Null at the end. */
        Event next() throws IOException
        {
            if (left-- <= 0)
            {
                return null;
            }
            final Event event = new Event(
                in.readLong(), Event.Kind.values()[in.readByte()], in.readLong(), in.readBoolean(), new ArrayList<>());
            for (int i = in.readInt(); i > 0; i--)
            {
                event.actions().add(new Action(Action.Kind.values()[in.readByte()], in.readLong(), in.readLong(),
                    in.readInt(), in.readNBytes(in.readChar()), lines.get(in.readInt())));
            }
            return event;
        }

        @Override
        public void close() throws IOException
        {
            in.close();
        }
    }
}
