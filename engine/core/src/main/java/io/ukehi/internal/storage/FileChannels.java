package io.ukehi.internal.storage;

import io.ukehi.internal.os.JdkInternals;
import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.Set;

/**
 * Opens the files of a data directory, so that an interrupt does not close them.
 * <p>
 * Java closes a {@link FileChannel} when a thread is interrupted while it reads or writes, or was interrupted before. A
 * node may run on a thread of the application, and a pool that shuts down interrupts its threads. The node would then
 * lose its log in the middle of a write. The JDK can switch this off for its own streams, and this class uses the same
 * switch. If a JDK no longer has it, channels behave as usual.
 */
final class FileChannels
{
    private static final VarHandle SWITCH =
        JdkInternals.field("sun.nio.ch.FileChannelImpl", "uninterruptible", "boolean");

    private FileChannels()
    {
    }

    /** As {@link FileChannel#open(Path, OpenOption...)}. Other users cannot read a file that it creates. */
    static FileChannel open(final Path path, final OpenOption... options) throws IOException
    {
        final FileChannel channel = FileChannel.open(path, Set.of(options), DataRights.ofNewFile(path));
        if (null != SWITCH && SWITCH.coordinateTypes().getFirst().isInstance(channel))
        {
            SWITCH.setVolatile(channel, true);
        }
        return channel;
    }
}
