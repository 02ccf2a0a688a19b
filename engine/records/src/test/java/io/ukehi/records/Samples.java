package io.ukehi.records;

import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;

/** Types that together use everything that the format has. */
final class Samples
{
    private Samples()
    {
    }

    /** The tags do not have the order of the constants, and one constant has a class of its own. */
    enum Colour
    {
        @Tag(7) RED,
        @Tag(0) GREEN
        {
        },
        @Tag(300) BLUE
    }

    enum Side
    {
        @Tag(1) BUY, @Tag(2) SELL, @Tag(40_000) BOTH
    }

    record Empty() {}

    record Primitives(boolean a, byte b, short c, char d, int e, long f, float g, double h) {}

    record Boxes(Boolean a, Byte b, Short c, Character d, Integer e, Long f, Float g, Double h) {}

    record Dates(LocalDate day, LocalTime time, LocalDateTime both) {}

    record Plains(UUID id, Instant at, Colour colour, String text, byte[] bytes, Duration ttl, BigDecimal price) {}

    record Point(int x, Side side) implements Comparable<Point>
    {
        @Override
        public int compareTo(final Point other)
        {
            return x != other.x ? Integer.compare(x, other.x) : side.compareTo(other.side);
        }
    }

    record Containers(
        Optional<Optional<Long>> maybe,
        List<Empty> nothings,
        NavigableSet<Point> points,
        NavigableMap<Side, Boxes> bySide,
        SortedMap<BigDecimal, SortedSet<String>> names,
        SortedSet<UUID> ids,
        List<List<byte[]>> lists) {}

    sealed interface Tree {}

    sealed interface Leaf extends Tree {}

    sealed interface Small extends Tree {}

    @Tag(1) record Branch(Tree left, List<Tree> others) implements Tree {}

    @Tag(2) record Numbers(Primitives primitives) implements Leaf, Small {}

    @Tag(3) private record Hidden(Plains plains, Containers containers) implements Leaf {}

    @Tag(200) record Nothing() implements Small {}

    @Tag(5) enum Signal implements Small
    {
        @Tag(1) START,
        @Tag(2) STOP
        {
        }
    }

    record Chain(Optional<Chain> next) {}

    record Transfer(String from, String to, long amount) {}

    static byte[] bytes(final String hex)
    {
        return HexFormat.of().parseHex(hex.replace(" ", ""));
    }

    static String hex(final byte[] bytes)
    {
        return HexFormat.ofDelimiter(" ").formatHex(bytes);
    }

    static long allocatedBytes()
    {
        return ((com.sun.management.ThreadMXBean)ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
    }
}
