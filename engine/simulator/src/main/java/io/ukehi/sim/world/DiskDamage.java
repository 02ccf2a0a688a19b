package io.ukehi.sim.world;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.log.HardStateFile;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.snapshot.SnapshotChunk;
import io.ukehi.log.Durability;
import io.ukehi.sim.FaultKind;
import io.ukehi.sim.SimDisk;
import io.ukehi.sim.SimRandom;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Damages durable data on the disk of a node that is down, at any place and in any way of a real disk, and knows the
 * damaged nodes. Ukehi promises that every committed entry is safe while fewer than half of the nodes may have lost
 * something, because each majority of the others has an intact copy. Damage stays below that limit. If it exceeds the
 * limit at the end of a simulation ({@link SimWorld}), the cluster must halt.
 * <p>
 * If an operator repairs ({@code REFUSE_START}, or a node without peers), only one node is damaged at a time.
 * <p>
 * Only data before the newest durable mark on the disk is damaged. Damage to the newest batch after it looks like the
 * torn end of a batch that was never reported.
 */
final class DiskDamage
{
    private static final FaultKind[] KINDS =
        {FaultKind.BIT_FLIP, FaultKind.NOISE, FaultKind.MISDIRECTION, FaultKind.STALE_SECTOR};
    private static final int NEAR_END_LENGTH = 1024;
    private static final int SECTOR_LENGTH = SimDisk.SECTOR_LENGTH;
    // Of a segment's header; see DurableMark.
    private static final int[] MARK_OFFSETS = {512, 1024};
    private static final int MARK_CRC_OFFSET = 8;
    private static final int MARK_FLAGS_OFFSET = 12;
    private static final int MARK_CLEAN = 1;
    private static final int MARK_POSITION_OFFSET = 24;
    private static final int MARK_TAG_OFFSET = 48;
    private static final int MARK_OWN_POSITION_OFFSET = 56;

    /** What a file held before: what an operator puts back from a copy. */
    private record Before(String name, byte[] contents)
    {
    }

    private static final Before UNSYNCED = new Before("", new byte[0]);

    private final SimWorld world;
    private final SimSettings settings;
    private final SimRandom random;
    /** By id, of nodes that were struck and have not started since: what was there. */
    private final Before[] struck;
    /** By id, of nodes of which a copy was struck and that have not started since: the other copy is needed. */
    private final Before[] copyStruck;

    DiskDamage(final SimWorld world, final SimRandom random)
    {
        this.world = world;
        this.settings = world.settings();
        this.random = random;
        this.struck = new Before[settings.size + 1];
        this.copyStruck = new Before[settings.size + 1];
    }

    /** Whether what is lost is made good by the other nodes, and not by an operator. */
    private boolean isRepairedByPeers()
    {
        return settings.size > 1 && settings.isDamageRepaired();
    }

    boolean isStruck(final SimNode node)
    {
        return null != struck[node.id()];
    }

    /**
     * Whether the damage hit a mark of a node that has not started since. The mark then seems to confirm torn entries
     * after it. So the node may report damage although it has lost nothing, or only entries that it was removing.
     */
    private boolean isMarkStruck(final SimNode node)
    {
        final Before before = copyStruck[node.id()];
        return null != before && !HardStateFile.FILE_NAME.equals(before.name);
    }

    /** Nodes but for one that may have lost something, or are about to find out. */
    int doubtful(final SimNode except)
    {
        int count = 0;
        for (final SimNode node : world.nodes())
        {
            count += node != except && (isStruck(node) || isMarkStruck(node) || node.isDoubtful()) ? 1 : 0;
        }
        return count;
    }

    /** Most nodes that may have lost something for all that is committed to be safe, and the group to go on. */
    private int minority()
    {
        return (settings.size - 1) / 2;
    }

    /** Whether a machine may die: where nothing is synced, as long as the others are a majority. */
    boolean mayLosePower(final SimNode node)
    {
        return Durability.ASYNC != settings.durability || doubtful(node) < minority();
    }

    /** Whether a node may lose something without more being lost than is promised to be survived. */
    boolean mayLose(final SimNode node)
    {
        return doubtful(node) < (isRepairedByPeers() ? minority() : 1);
    }

    /** Damages some durable place of a node that is down; nothing if it has none. */
    void strike(final SimNode node)
    {
        final SimDisk disk = node.disk().storage();
        if (isStruck(node) || null != copyStruck[node.id()])
        {
            return;
        }
        if (0 == random.nextInt(8))
        {
            strikeCopy(node, disk);
            return;
        }
        final List<String> names = segments(disk);
        if (!names.isEmpty() && isRepairedByPeers() && 0 == random.nextInt(8))
        {
            loseFrom(node, names, random.nextInt(names.size()));
            return;
        }
        if (!names.isEmpty())
        {
            final String name = names.get(random.nextInt(names.size()));
            final int end = durableEnd(disk, name, name.equals(names.getLast()));
            if (end > SegmentHeader.LENGTH)
            {
                final boolean isHeader = 0 == random.nextInt(6);
                // As often as anywhere, shortly before the end: what stands there may never be committed.
                final int from = random.nextBoolean() ? SegmentHeader.LENGTH :
                    Math.max(SegmentHeader.LENGTH, end - NEAR_END_LENGTH);
                strike(node, name, isHeader ? random.nextInt(SECTOR_LENGTH) : random.between(from, end - 1),
                    isHeader ? SECTOR_LENGTH : end);
            }
        }
    }

    /** A running node reads a part of a snapshot for the first time. Returns the offset of a wrong byte, or -1. */
    int strikeSnapshot(final SimNode node, final String name)
    {
        if (world.isHealed() || random.nextInt(40) >= settings.diskWeight)
        {
            return -1;
        }
        final int at = random.nextInt(2 * SnapshotChunk.HEADER_LENGTH);
        world.hit(FaultKind.DAMAGED_SNAPSHOT);
        say(node, FaultKind.DAMAGED_SNAPSHOT, name, at);
        return at;
    }

    /** As when somebody cleans up, or puts back a part of a copy. */
    private void loseFrom(final SimNode node, final List<String> names, final int first)
    {
        final SimDisk disk = node.disk().storage();
        struck[node.id()] = new Before(names.get(first), disk.contents(names.get(first)));
        names.subList(first, names.size()).forEach(disk::lose);
        world.hit(FaultKind.LOST_SEGMENTS);
        say(node, FaultKind.LOST_SEGMENTS, names.get(first), 0);
    }

    /** Damages an entry on the disk of a node that is down; false if it is not there, or not vouched for. */
    boolean strikeEntry(final SimNode node, final long index)
    {
        final SimDisk disk = node.disk().storage();
        final List<String> names = segments(disk);
        for (final String name : names)
        {
            final UnsafeBuffer buffer = new UnsafeBuffer(disk.platter(name));
            final int end = durableEnd(disk, name, name.equals(names.getLast()));
            int at = SegmentHeader.LENGTH;
            while (at < end && EntryFrame.length(buffer, at) >= EntryFrame.HEADER_LENGTH)
            {
                final int length = EntryFrame.length(buffer, at);
                if (EntryFrame.index(buffer, at) <= index && index <= EntryFrame.lastIndex(buffer, at))
                {
                    return strike(node, name, at + random.nextInt(Math.min(length, end - at)), end);
                }
                at += BitUtil.align(length, EntryFrame.ALIGNMENT);
            }
        }
        return false;
    }

    /** One of two copies of a record: term and vote, or a mark. Hardly anybody is to notice. */
    private void strikeCopy(final SimNode node, final SimDisk disk)
    {
        final List<String> names = segments(disk);
        final boolean isMark = !names.isEmpty() && random.nextBoolean();
        final String name = isMark ? names.get(random.nextInt(names.size())) : HardStateFile.FILE_NAME;
        if (Arrays.asList(disk.list()).contains(name))
        {
            final int copy = random.nextInt(2);
            final byte[] contents = disk.contents(name);
            final int from = isMark ? markToStrike(contents, copy) : copy * SECTOR_LENGTH;
            if (from + SECTOR_LENGTH <= contents.length)
            {
                final byte[] noise = new byte[SECTOR_LENGTH];
                random.nextBytes(noise);
                disk.overwrite(name, from, noise);
                copyStruck[node.id()] = new Before(name, contents);
                say(node, FaultKind.DAMAGED_COPY, name, from);
                world.hit(FaultKind.DAMAGED_COPY);
            }
        }
    }

    private int markToStrike(final byte[] contents, final int copy)
    {
        final int newest = newestMark(contents);
        return newest >= SegmentHeader.LENGTH && random.nextBoolean() ?
            BitUtil.align(newest + 1, 2 * SECTOR_LENGTH) - (1 + copy) * SECTOR_LENGTH : MARK_OFFSETS[copy];
    }

    /** Damages the sector around a place, up to an end. */
    private boolean strike(final SimNode node, final String name, final int at, final int end)
    {
        final SimDisk disk = node.disk().storage();
        final byte[] contents = disk.contents(name);
        final int from = at / SECTOR_LENGTH * SECTOR_LENGTH;
        final int to = Math.min(from + SECTOR_LENGTH, end);
        final FaultKind kind = KINDS[random.nextInt(KINDS.length)];
        final byte[] bytes = Arrays.copyOfRange(contents, from, to);
        switch (kind)
        {
            case BIT_FLIP -> bytes[at - from] ^= (byte)(1 << random.nextInt(8));
            case NOISE -> random.nextBytes(bytes);
            case STALE_SECTOR -> System.arraycopy(disk.stale(name), from, bytes, 0, bytes.length);
            default -> System.arraycopy(
                contents, random.nextInt(end / SECTOR_LENGTH) * SECTOR_LENGTH, bytes, 0,
                Math.min(bytes.length, SECTOR_LENGTH));
        }
        if (Arrays.equals(contents, from, to, bytes, 0, bytes.length))
        {
            return false;
        }
        struck[node.id()] = new Before(name, contents);
        world.hit(kind);
        if (isInBlock(new UnsafeBuffer(contents), at))
        {
            world.hit(FaultKind.DAMAGED_BLOCK);
        }
        say(node, kind, name, from);
        disk.overwrite(name, from, bytes);
        return true;
    }

    private static boolean isInBlock(final UnsafeBuffer segment, final int position)
    {
        int at = SegmentHeader.LENGTH;
        while (at <= position && EntryFrame.length(segment, at) >= EntryFrame.HEADER_LENGTH)
        {
            if (position - at < EntryFrame.length(segment, at))
            {
                return EntryFrame.more(segment, at) > 0;
            }
            at += EntryFrame.alignedLength(segment, at);
        }
        return false;
    }

    private void say(final SimNode node, final FaultKind kind, final String name, final int offset)
    {
        if (world.isTraced())
        {
            world.say(kind + " on the disk of node " + node.id() + ": " + name + " at " + offset);
        }
    }

    private static List<String> segments(final SimDisk disk)
    {
        return Arrays.stream(disk.list()).filter(name -> name.startsWith("wal-") && name.endsWith(".seg")).toList();
    }

    /** Up to where a segment is durable as its marks say, on the platter and in the page cache. */
    private static int durableEnd(final SimDisk disk, final String name, final boolean isLast)
    {
        // A mark in the page cache alone may be gone with the next power cut, and what it vouched for with it.
        return Math.min(durableEnd(disk.contents(name), isLast), durableEnd(disk.platter(name), isLast));
    }

    private static int durableEnd(final byte[] contents, final boolean isLast)
    {
        if (contents.length < SegmentHeader.LENGTH)
        {
            return 0;
        }
        final UnsafeBuffer buffer = new UnsafeBuffer(contents);
        if (!isLast && 0 == buffer.getLong(0))
        {
            return 0;
        }
        final int newest = newestMark(contents);
        return 0 == newest ? 0 : (int)buffer.getLong(newest + MARK_POSITION_OFFSET, LITTLE_ENDIAN);
    }

    /** Offset of the newest mark, in the header or after the frames; 0 if there is none. */
    private static int newestMark(final byte[] contents)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(contents);
        int newest = 0;
        long highest = 0;
        long tag = 0;
        for (int offset = MARK_OFFSETS[0]; offset + SECTOR_LENGTH <= contents.length; offset += SECTOR_LENGTH)
        {
            final long ownTag = buffer.getLong(offset + MARK_TAG_OFFSET, LITTLE_ENDIAN);
            final boolean isInHeader = offset <= MARK_OFFSETS[1];
            final boolean isTrailer =
                0 != tag && tag == ownTag && offset == buffer.getLong(offset + MARK_OWN_POSITION_OFFSET, LITTLE_ENDIAN);
            final long number = isInHeader || isTrailer ? number(contents, offset) : 0;
            tag = 0 != number && 0 != ownTag && (0 == tag || number > highest) ? ownTag : tag;
            newest = number > highest ? offset : newest;
            highest = Math.max(highest, number);
        }
        return newest;
    }

    /** Of a mark; 0 if it is not valid. */
    private static long number(final byte[] contents, final int offset)
    {
        return contents.length >= SegmentHeader.LENGTH && isValid(contents, offset) ?
            new UnsafeBuffer(contents).getLong(offset, LITTLE_ENDIAN) : 0;
    }

    private static boolean isValid(final byte[] contents, final int offset)
    {
        final CRC32C crc = new CRC32C();
        crc.update(contents, offset, MARK_CRC_OFFSET);
        crc.update(contents, offset + MARK_CRC_OFFSET + Integer.BYTES, SECTOR_LENGTH - MARK_CRC_OFFSET - Integer.BYTES);
        return (int)crc.getValue() == new UnsafeBuffer(contents).getInt(offset + MARK_CRC_OFFSET, LITTLE_ENDIAN);
    }

    /** Whether a node may refuse to start. */
    boolean isRefused(final SimNode node)
    {
        return !isRepairedByPeers() &&
            (isMarkStruck(node) || (isStruck(node) && !struck[node.id()].name.isEmpty()));
    }

    /** An operator puts back what was there. */
    void repair(final SimNode node)
    {
        final Before before = isMarkStruck(node) ? copyStruck[node.id()] : struck[node.id()];
        copyStruck[node.id()] = null;
        if (Arrays.asList(node.disk().storage().list()).contains(before.name))
        {
            node.disk().storage().overwrite(before.name, 0, before.contents);
        }
        // Power may have gone too, and what it took no operator has.
        struck[node.id()] = Durability.ASYNC == settings.durability ? UNSYNCED : null;
    }

    /** Power has gone; with it went what nobody had synced. */
    void onPowerCut(final SimNode node)
    {
        if (Durability.ASYNC == settings.durability)
        {
            world.hit(FaultKind.UNSYNCED_LOSS);
            if (!isStruck(node))
            {
                struck[node.id()] = UNSYNCED;
            }
        }
    }

    /**
     * All nodes end, and while they are down disks are struck where the same committed entry lies: as many as leave
     * one copy less than would be lost, or one more.
     *
     * @return whether it is more than is promised to be survived.
     */
    boolean strikeTogether()
    {
        final long committed = world.invariants().committedIndex();
        if (FaultKind.MINORITY_STRUCK != settings.finale && FaultKind.MAJORITY_STRUCK != settings.finale ||
            !isRepairedByPeers() || 0 == committed)
        {
            return false;
        }
        boolean isKnown = true;
        for (final SimNode node : world.nodes())
        {
            if (node.isUp())
            {
                world.processes().end(node, FaultKind.KILL, false);
            }
            isKnown &= !isMarkStruck(node) && !node.doubt().isUnclear();
        }
        if (!isKnown)
        {
            // How many will be in doubt is not known before they have started.
            return false;
        }
        world.nodeEvents().loseMessages();
        final int wanted = minority() + (FaultKind.MAJORITY_STRUCK == settings.finale ? 1 : 0);
        final long index = 1 + random.nextLong(committed);
        final int first = random.nextInt(settings.size);
        for (int i = 0; i < settings.size && doubtful(null) < wanted; i++)
        {
            final SimNode node = world.nodes().get((first + i) % settings.size);
            if (!isStruck(node) && !node.isDoubtful() && null == copyStruck[node.id()])
            {
                strikeEntry(node, index);
            }
        }
        world.hit(settings.finale);
        return lost() > minority();
    }

    /** Nodes that will doubt what they have: a machine that died before its node knew of a term has lost nothing. */
    private int lost()
    {
        int count = 0;
        for (final SimNode node : world.nodes())
        {
            final boolean hasLived = null != node.hardState() && node.hardState().term() > 0;
            final boolean isWhole = UNSYNCED == struck[node.id()] && isClosedCleanly(node.disk().storage());
            count += (isStruck(node) && hasLived && !isWhole) || node.isDoubtful() ? 1 : 0;
        }
        return count;
    }

    /** Whether power has gone when everything was synced, and nothing new had been begun. */
    private static boolean isClosedCleanly(final SimDisk disk)
    {
        long newest = 0;
        boolean isClosed = false;
        for (final String name : segments(disk))
        {
            final byte[] contents = disk.platter(name);
            for (final int offset : MARK_OFFSETS)
            {
                final long number = number(contents, offset);
                if (number > newest)
                {
                    newest = number;
                    isClosed = 0 != (contents[offset + MARK_FLAGS_OFFSET] & MARK_CLEAN);
                }
            }
        }
        return isClosed;
    }

    /** A node has started: from here on it says itself whether it is in doubt. */
    void onStart(final SimNode node)
    {
        struck[node.id()] = null;
        copyStruck[node.id()] = null;
    }
}
