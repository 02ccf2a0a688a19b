package io.ukehi.sim.environment;

import io.ukehi.internal.archive.ArchiveDirectory;
import io.ukehi.sim.SimRandom;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.agrona.ExpandableArrayBuffer;

/** The directory of an archive in memory, which can be absent or full, and can fail at any call. */
public final class SimArchive implements ArchiveDirectory
{
    /** Sees each change before it happens. */
    public interface Witness
    {
        default void onPublish(final String name, final byte[] bytes)
        {
        }

        default void onDelete(final String name)
        {
        }
    }

    public final TreeMap<String, byte[]> files = new TreeMap<>();
    public boolean isAbsent;
    public boolean isFull;
    public double failureRate;

    private final Set<String> directories = new TreeSet<>();
    private final Map<String, MemoryDraft> drafts = new TreeMap<>();
    private final SimRandom random;
    private final Witness witness;

    public SimArchive(final SimRandom random, final Witness witness)
    {
        this.random = random;
        this.witness = witness;
    }

    /** An archive that nobody watches. */
    public SimArchive(final SimRandom random)
    {
        this(random, new Witness() {});
    }

    /** A healthy archive with the same files, which nobody watches. */
    public SimArchive copy()
    {
        final SimArchive copy = new SimArchive(random);
        copy.files.putAll(files);
        copy.directories.addAll(directories);
        return copy;
    }

    private void mayFail() throws IOException
    {
        if (isAbsent || failureRate > 0 && random.chance(failureRate))
        {
            throw new IOException("Input/output error");
        }
    }

    @Override
    public List<String> list(final String directory) throws IOException
    {
        if (isAbsent || !directory.isEmpty() && !directories.contains(directory))
        {
            return null;
        }
        mayFail();
        final String prefix = directory.isEmpty() ? "" : directory + "/";

        return Stream.of(files.keySet(), drafts.keySet(), directories).flatMap(Set::stream)
            .filter(name -> name.startsWith(prefix) && name.indexOf('/', prefix.length()) < 0)
            .map(name -> name.substring(prefix.length())).sorted().toList();
    }

    @Override
    public void create(final String directory) throws IOException
    {
        mayFail();
        directories.add(directory);
    }

    @Override
    public long length(final String name) throws IOException
    {
        return open(name).available();
    }

    @Override
    public InputStream open(final String name) throws IOException
    {
        mayFail();
        if (!files.containsKey(name))
        {
            throw new NoSuchFileException(name);
        }

        return new ByteArrayInputStream(files.get(name));
    }

    @Override
    public Draft draft(final String name) throws IOException
    {
        mayFail();
        drafts.put(name, new MemoryDraft(name));

        return drafts.get(name);
    }

    @Override
    public void delete(final String name) throws IOException
    {
        mayFail();
        if (files.containsKey(name))
        {
            witness.onDelete(name);
        }
        files.remove(name);
        drafts.remove(name);
        if (files.subMap(name + "/", name + "0").isEmpty())
        {
            directories.remove(name);
        }
    }

    @Override
    public String pathOf(final String name)
    {
        return name;
    }

    private final class MemoryDraft implements Draft
    {
        private final String name;
        private final ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
        private int length;

        MemoryDraft(final String name)
        {
            this.name = name;
        }

        @Override
        public void write(final long position, final ByteBuffer source) throws IOException
        {
            mayFail();
            if (isFull)
            {
                throw new IOException("No space left on device");
            }
            length = Math.max(length, (int)position + source.remaining());
            bytes.putBytes((int)position, source, source.remaining());
        }

        /** Renames the file that has the draft's name now. A rename may report a failure although it took effect. */
        @Override
        public void publish(final String target) throws IOException
        {
            mayFail();
            final MemoryDraft named = drafts.remove(name);
            if (null == named)
            {
                throw new NoSuchFileException(name);
            }
            if (!files.containsKey(target))
            {
                final byte[] content = Arrays.copyOf(named.bytes.byteArray(), named.length);
                witness.onPublish(target, content);
                directories.add(target.substring(0, target.lastIndexOf('/')));
                files.put(target, content);
            }
            mayFail();
        }

        @Override
        public void close()
        {
            if (!isAbsent)
            {
                drafts.remove(name);
            }
        }
    }
}
