package io.ukehi.internal.os;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * What the operating system and a file system can do. Ukehi is made for Linux, and runs on macOS and Windows for
 * development. Any thread.
 */
public final class Platform
{
    private static final String NAME = System.getProperty("os.name", "");

    public static final boolean IS_LINUX = "Linux".equals(NAME);

    public static final boolean IS_WINDOWS = NAME.startsWith("Windows");

    /** Windows does not let Java open a directory. */
    public static final boolean CAN_FSYNC_DIRECTORIES = !IS_WINDOWS;

    /** False if the JVM runs with {@code -XX:TieredStopAtLevel=1}. */
    public static final boolean HAS_SECOND_COMPILER =
        !System.getProperty("java.vm.info", "").contains("emulated-client");

    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final Path NAMESPACE = Path.of("/var/run/secrets/kubernetes.io/serviceaccount/namespace");
    private static final Set<String> COPY_ON_WRITE = Set.of("btrfs", "zfs", "bcachefs");

    private Platform()
    {
    }

    /** Makes the names in a directory durable, where the system can. */
    public static void fsyncDirectory(final Path directory) throws IOException
    {
        if (CAN_FSYNC_DIRECTORIES)
        {
            try (FileChannel channel = FileChannel.open(directory))
            {
                channel.force(true);
            }
        }
    }

    /** The name of the kind of a file's file system; empty if it is not known. */
    public static String fileSystemOf(final Path file)
    {
        try
        {
            return Files.getFileStore(file).type();
        }
        catch (final IOException ignore)
        {
            // In a chroot the JVM does not find where the file system is mounted.
            return "";
        }
    }

    /** A number that the operating system has chosen at random for the machine's current boot; 0 if it has none. */
    public static long bootId()
    {
        try
        {
            final UUID id = UUID.fromString(Files.readString(BOOT_ID).trim());
            return id.getMostSignificantBits() ^ id.getLeastSignificantBits();
        }
        catch (final IOException | IllegalArgumentException ignore)
        {
            // Not Linux, or hidden: then every start counts as one after a machine crash, which is the safe side.
            return 0;
        }
    }

    /** The Kubernetes namespace of this process; empty outside a pod, and in a pod without a service account token. */
    public static String kubernetesNamespace()
    {
        try
        {
            return Files.readString(NAMESPACE).trim();
        }
        catch (final IOException ignore)
        {
            return "";
        }
    }

    /**
     * A number that changes when a directory's file system is mounted again; 0 if that is unknown. A file system that
     * has shut down after an error has lost its unsynced writes, as in a crash of the machine.
     * <p>
     * Linux makes a new directory in sysfs each time that it reads ext4 or XFS from a device. The id of the
     * mount itself would not do, because each start of a container makes a new one.
     */
    public static long mountId(final Path directory)
    {
        try
        {
            final long device = (Long)Files.getAttribute(directory, "unix:dev");
            final long major = device >>> 8 & 0xFFF | device >>> 32 & 0xFFFF_F000L;
            final long minor = device & 0xFF | device >>> 12 & 0xFFFF_FF00L;
            final Path name = Files.readSymbolicLink(Path.of("/sys/dev/block", major + ":" + minor)).getFileName();
            // The list of mounts may call the file system "autofs", or lack it in a chroot.
            final Path ofExt4 = Path.of("/sys/fs/ext4").resolve(name);
            final Path ofXfs = Path.of("/sys/fs/xfs").resolve(name);
            return (Long)Files.getAttribute(Files.exists(ofExt4) ? ofExt4 : ofXfs, "unix:ino");
        }
        catch (final IOException | UnsupportedOperationException ignore)
        {
            return 0;
        }
    }

    /**
     * Says what a member cannot promise here, each as a warning for its operator.
     *
     * @param directory the data directory, or one above it that exists.
     * @param isSynced  whether the member fsyncs its log.
     */
    public static List<String> limits(final Path directory, final boolean isSynced)
    {
        return limits(NAME, fileSystemOf(directory), isSynced || 0 != bootId());
    }

    /** @param isCrashClear whether a start can tell that a killed process has lost nothing. */
    static List<String> limits(final String system, final String fileSystem, final boolean isCrashClear)
    {
        final List<String> limits = new ArrayList<>();
        if (!"Linux".equals(system))
        {
            limits.add("Ukehi runs on " + system + " only for development: a power cut or a full disk may lose " +
                "acknowledged commands here. Use Linux in production");
        }
        if (COPY_ON_WRITE.contains(fileSystem))
        {
            limits.add("the data directory is on " + fileSystem + ", which copies on write, so the log cannot " +
                "reserve room. If the disk fills up, the member may stop instead of refusing commands. Keep room " +
                "free, or use ext4 or XFS");
        }
        if (!isCrashClear)
        {
            limits.add("this system shows no boot id, so with ukehi.durability=ASYNC a killed member counts as one " +
                "that may have lost entries. If half of the members are killed, they elect no leader. Use BATCH, " +
                "or on Linux let the member read " + BOOT_ID);
        }
        return limits;
    }
}
