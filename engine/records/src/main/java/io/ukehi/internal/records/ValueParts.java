package io.ukehi.internal.records;

import io.ukehi.internal.bounded.Memory;
import io.ukehi.internal.observe.CommandParts;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Splits the bytes of a value into its plain values and constants, and writes each of them as {@link KeyFormat} would.
 * It makes no object, and calls no constructor. Each path from the type to a plain type is one place.
 * <p>
 * It checks only what keeps it within its arrays. A text or an array with a zero gets other bytes than its key has.
 * That costs a lookahead only the one fetch.
 */
final class ValueParts implements CommandParts
{
    /** Records that lie deeper are passed over. That also ends the paths through a type that contains itself. */
    private static final int MAX_DEPTH = 4;
    /** So are the records after this many steps, because such a type can have millions of short paths. */
    private static final int MAX_NODES = 4096;
    private static final int MAX_VARINT_LENGTH = 10;

    private enum Kind
    {
        RECORD, SEALED, OPTIONAL, COLLECTION, VARINT, FIXED, BYTES, TIME, DECIMAL
    }

    /**
     * A step of a path.
     *
     * @param place    -1 if the value can be no part of a key.
     * @param length   of a {@link Kind#FIXED} value, or of a {@link Kind#VARINT} in a key.
     * @param isSigned whether such a number has a sign.
     * @param children of a sealed interface: null, because {@code members} has them by their tags.
     */
    private record Node(
        Kind kind, int place, int length, boolean isSigned, Node[] children, Int2ObjectHashMap<Node> members)
    {
        boolean isLeaf()
        {
            return null == children && null == members;
        }
    }

    private final List<Node> leaves = new ArrayList<>();
    private final BitSet repeatedPlaces = new BitSet();
    private final Node[] byPlace;
    private final Node root;
    /** Where each part of the last command begins. */
    private final int[] offsets = new int[MAX_PARTS];
    private int count;
    private int nodeCount;

    ValueParts(final Shape shape)
    {
        root = nodeOf(shape, 0);
        byPlace = leaves.toArray(Node[]::new);
    }

    private Node nodeOf(final Shape shape, final int depth)
    {
        nodeCount++;
        return switch (shape)
        {
            case final Plain plain -> nodeOf(plain);
            case final Shape.EnumOf constants -> leaf(Kind.VARINT, Short.BYTES, false);
            case final Shape.OptionalOf optional -> inner(Kind.OPTIONAL, shape.parts(), depth);
            case final Shape.RecordOf record ->
                inner(Kind.RECORD, depth < MAX_DEPTH && nodeCount < MAX_NODES ? shape.parts() : List.of(), depth + 1);
            case final Shape.SealedOf sealed ->
            {
                final Int2ObjectHashMap<Node> members = new Int2ObjectHashMap<>();
                sealed.members().forEach(member -> members.put(member.tag(), nodeOf(member.shape(), depth)));
                yield new Node(Kind.SEALED, -1, 0, false, null, members);
            }
            default ->
            {
                final int firstPlace = leaves.size();
                final Node collection = inner(Kind.COLLECTION, shape.parts(), depth);
                repeatedPlaces.set(firstPlace, leaves.size());
                yield collection;
            }
        };
    }

    private Node nodeOf(final Plain plain)
    {
        return switch (plain)
        {
            case BOOLEAN -> leaf(Kind.FIXED, Byte.BYTES, false);
            case BYTE -> leaf(Kind.FIXED, Byte.BYTES, true);
            case SHORT -> leaf(Kind.VARINT, Short.BYTES, true);
            case CHAR -> leaf(Kind.VARINT, Character.BYTES, false);
            case INT -> leaf(Kind.VARINT, Integer.BYTES, true);
            case LONG, LOCAL_DATE, LOCAL_TIME -> leaf(Kind.VARINT, Long.BYTES, true);
            case UUID -> leaf(Kind.FIXED, 2 * Long.BYTES, true);
            case STRING, BYTES -> leaf(Kind.BYTES, 0, false);
            case INSTANT, DURATION, LOCAL_DATE_TIME -> leaf(Kind.TIME, 0, true);
            case FLOAT -> new Node(Kind.FIXED, -1, Float.BYTES, false, null, null);
            case DOUBLE -> new Node(Kind.FIXED, -1, Double.BYTES, false, null, null);
            case DECIMAL -> new Node(Kind.DECIMAL, -1, 0, false, null, null);
        };
    }

    private Node inner(final Kind kind, final List<Shape> parts, final int depth)
    {
        return new Node(kind, -1, 0, false, parts.stream().map(part -> nodeOf(part, depth)).toArray(Node[]::new), null);
    }

    private Node leaf(final Kind kind, final int length, final boolean isSigned)
    {
        final Node node = new Node(kind, leaves.size() < MAX_PARTS ? leaves.size() : -1, length, isSigned, null, null);
        if (node.place >= 0)
        {
            leaves.add(node);
        }
        return node;
    }

    @Override
    public int split(final byte[] command, final int length, final int[] wanted, final int[] places)
    {
        count = 0;
        walk(root, command, 0, length, places);
        return count;
    }

    /** Lists the parts of a value, and returns its end. That lies after its beginning, and perhaps after the limit. */
    private int walk(final Node node, final byte[] bytes, final int from, final int limit, final int[] places)
    {
        if (from >= limit)
        {
            return limit + 1;
        }
        return node.isLeaf() ?
            walkOverLeaf(node, bytes, from, limit, places) : walkWithin(node, bytes, from, limit, places);
    }

    private int walkOverLeaf(final Node node, final byte[] bytes, final int from, final int limit, final int[] places)
    {
        final int end = switch (node.kind)
        {
            case VARINT -> afterVarint(bytes, from, limit);
            case FIXED -> from + node.length;
            case BYTES -> afterBytes(bytes, from, limit);
            case TIME -> afterVarint(bytes, afterVarint(bytes, from, limit), limit);
            default -> afterBytes(bytes, afterVarint(bytes, from, limit), limit);
        };
        // Each part has a byte of its own, so the arrays have room for all.
        if (end <= limit && node.place >= 0)
        {
            offsets[count] = from;
            places[count++] = node.place;
        }
        return end;
    }

    private int walkWithin(final Node node, final byte[] bytes, final int from, final int limit, final int[] places)
    {
        // A tag, a length, a flag or a count.
        final int number = (int)Math.min(varintAt(bytes, from), Limits.MAX_LENGTH);
        int at = afterVarint(bytes, from, limit);
        if (Kind.SEALED == node.kind)
        {
            final Node member = node.members.get(number);
            return null == member ? limit + 1 : walk(member, bytes, at, limit, places);
        }
        if (Kind.RECORD == node.kind)
        {
            final int end = at + number;
            for (int i = 0; i < node.children.length && at < Math.min(end, limit); i++)
            {
                // The JIT inlines no recursive call, and most components are leaves.
                final Node child = node.children[i];
                at = child.isLeaf() ? walkOverLeaf(child, bytes, at, Math.min(end, limit), places) :
                    walkWithin(child, bytes, at, Math.min(end, limit), places);
            }
            return end;
        }
        for (int element = 0; element < number && at <= limit; element++)
        {
            for (final Node child : node.children)
            {
                at = walk(child, bytes, at, limit, places);
            }
        }
        return at;
    }

    private static int afterVarint(final byte[] bytes, final int from, final int limit)
    {
        if (from >= limit)
        {
            return limit + 1;
        }
        final int length = bytes[from] >= 0 ? 1 : Varints.lengthOf(Memory.getWord(bytes, from));
        return from + (length > Long.BYTES && bytes[from + Long.BYTES] < 0 ? MAX_VARINT_LENGTH : length);
    }

    private static int afterBytes(final byte[] bytes, final int from, final int limit)
    {
        return from >= limit ? limit + 1 :
            afterVarint(bytes, from, limit) + (int)Math.min(varintAt(bytes, from), Limits.MAX_LENGTH);
    }

    /** The lowest 56 bits of an unsigned varint. */
    private static long varintAt(final byte[] bytes, final int from)
    {
        if (bytes[from] >= 0)
        {
            return bytes[from];
        }
        final long word = Memory.getWord(bytes, from);
        return Varints.valueOf(word, Math.min(Long.BYTES, Varints.lengthOf(word)));
    }

    @Override
    public boolean isRepeated(final int place)
    {
        return repeatedPlaces.get(place);
    }

    @Override
    public int putIntoKey(final byte[] command, final int part, final int place, final byte[] key, final int index)
    {
        final Node node = byPlace[place];
        final int from = offsets[part];
        final int length = Kind.BYTES == node.kind ? (int)varintAt(command, from) : 2 * Long.BYTES;
        if (length > key.length - index - Short.BYTES - Long.BYTES)
        {
            return -1;
        }
        switch (node.kind)
        {
            case BYTES ->
            {
                final int first = afterVarint(command, from, MAX_COMMAND_LENGTH);
                for (int at = 0; at != (length + Long.BYTES - 1 & -Long.BYTES); at += Long.BYTES)
                {
                    Memory.putWord(key, index + at, Memory.getWord(command, first + at));
                }
                Memory.putWord(key, index + length, 0);
                return index + length + Short.BYTES;
            }
            case FIXED ->
            {
                // The first byte of a number has its sign.
                for (int at = 0; at < node.length; at += Long.BYTES)
                {
                    Memory.putWord(key, index + at, Memory.getWord(command, from + at) ^ (node.isSigned ? 0x80 : 0));
                }
                return index + node.length;
            }
            case TIME ->
            {
                final int end = putNumber(Varints.wholeValueAt(command, from), Long.BYTES, true, key, index);
                return putNumber(
                    varintAt(command, afterVarint(command, from, MAX_COMMAND_LENGTH)), Integer.BYTES, false, key, end);
            }
            default ->
            {
                return putNumber(Varints.wholeValueAt(command, from), node.length, node.isSigned, key, index);
            }
        }
    }

    private static int putNumber(
        final long varint, final int length, final boolean isSigned, final byte[] key, final int index)
    {
        final long highest = (isSigned ? Varints.signed(varint) : varint) << -length * Byte.SIZE;
        Memory.putWord(key, index, Long.reverseBytes(isSigned ? highest ^ Long.MIN_VALUE : highest));
        return index + length;
    }
}
