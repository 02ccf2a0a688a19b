package io.ukehi.records;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ukehi.records.closed.Secret;
import java.lang.module.Configuration;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReader;
import java.lang.module.ModuleReference;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A type that the format cannot hold is refused at the start, with its path and the remedy. */
class DerivationTest
{
    private static void refused(final Class<?> type, final String message)
    {
        assertEquals("cannot derive a codec for " + message,
            assertThrows(IllegalArgumentException.class, () -> Codec.of(type)).getMessage());
    }

    record Dated(YearMonth day) {}

    sealed interface Deep {}

    @Tag(1) record Days(List<Optional<Dated>> days) implements Deep {}

    record Unordered(Set<String> names) {}

    record Hashed(Map<String, Long> amounts) {}

    record Concrete(TreeMap<String, Long> amounts) {}

    record Wild(List<? extends Dated> days) {}

    record Numbers(long[] numbers) {}

    record Lists(List<String>[] lists) {}

    record Box<T>(T content) {}

    record Boxed(Box<String> box) {}

    record Open(Runnable task) {}

    @Test
    void shouldRefuseUnsupportedTypes()
    {
        refused(Deep.class, "Deep(Days).days[].day: java.time.YearMonth is not supported. Use a record, a sealed " +
            "interface, an enumeration, a primitive, String, byte[], Instant, Duration, LocalDate, LocalTime, " +
            "LocalDateTime, UUID, BigDecimal, Optional, " +
            "List, SortedSet or SortedMap");
        refused(Unordered.class,
            "Unordered.names: java.util.Set has no order that is the same on all members. Use SortedSet or List");
        refused(Hashed.class,
            "Hashed.amounts: java.util.Map has no order that is the same on all members. Use SortedMap");
        refused(Concrete.class,
            "Concrete.amounts: java.util.TreeMap is a particular implementation. Declare it as SortedMap");
        refused(List.class,
            "List: java.util.List is a raw type. Make it a component of a record, and give it its type arguments");
        refused(Wild.class, "Wild.days[]: ? extends " + Dated.class.getName() + " is a wildcard or a type variable. " +
            "Name the exact type, such as a record or a sealed interface");
        refused(Numbers.class, "Numbers.numbers: long[] is an array. Use List");
        refused(Lists.class, "Lists.lists: java.util.List<java.lang.String>[] is an array. Use List");
        final String generic = Box.class.getName() + " has type parameters. Declare a type without them for each use";
        refused(Box.class, "Box: " + generic);
        refused(Boxed.class, "Boxed.box: " + generic);
        refused(Open.class, "Open.task: java.lang.Runnable is an interface that is not sealed. Seal it, and give " +
            "each of its records a @Tag");
    }

    sealed interface Untagged {}

    record Bare() implements Untagged {}

    sealed interface Twice {}

    sealed interface Nested extends Twice {}

    @Tag(1) record First() implements Twice {}

    @Tag(1) record Second() implements Nested {}

    sealed interface Outer {}

    @Tag(1) sealed interface Tagged extends Outer {}

    @Tag(2) record Within() implements Tagged {}

    sealed interface Mixed {}

    @Tag(1) non-sealed interface Loose extends Mixed {}

    enum Same
    {
        @Tag(1) A, @Tag(1) B
    }

    enum Large
    {
        @Tag(65_536) A
    }

    enum Negative
    {
        @Tag(-1) A
    }

    record Numbered(@Tag(1) String name) {}

    @Test
    void shouldRefuseMissingRepeatedAndMisplacedTags()
    {
        refused(Untagged.class, "Untagged(Bare): Bare has no @Tag. Give it a number that never changes, as in @Tag(1)");
        refused(DayOfWeek.class, "DayOfWeek: DayOfWeek.MONDAY has no @Tag. Give it a number that never changes, as " +
            "in @Tag(1). Replace an enumeration of a library with one of your own");
        refused(Twice.class,
            "Twice(First): Second and First both have the tag 1. Give the newer one a tag that has never been used");
        refused(Same.class,
            "Same: Same.A and Same.B both have the tag 1. Give the newer one a tag that has never been used");
        refused(Large.class, "Large: Large.A has the tag 65536. Use a tag from 0 to 65535");
        refused(Negative.class, "Negative: Negative.A has the tag -1. Use a tag from 0 to 65535");
        refused(Outer.class, "Outer: the sealed interface Tagged has @Tag or @Since. Put them on each of its records");
        refused(Mixed.class,
            "Mixed(Loose): " + Loose.class.getName() + " is no record, enumeration or sealed interface. Make it one");
        refused(Numbered.class,
            "Numbered.name: a component cannot have a @Tag, because its position identifies it. Remove the tag");
    }

    record Inserted(@Since(2) String note, long amount) {}

    record Stamped(@Since(1) Instant at) {}

    record Sided(@Since(1) Samples.Side side) {}

    record Zero(@Since(0) long amount) {}

    @Since(1) record Whole(long amount) {}

    @Test
    void shouldRefuseAdditionsThatOlderBytesCannotFill()
    {
        refused(Inserted.class, "Inserted.amount: it follows a component of the later version 2. Add new components " +
            "at the end of the record, each with @Since");
        refused(Stamped.class,
            "Stamped.at: older bytes lack this component, and Instant has no default. Declare it as Optional<Instant>");
        refused(Sided.class,
            "Sided.side: older bytes lack this component, and Side has no default. Declare it as Optional<Side>");
        refused(Zero.class,
            "Zero.amount: it has @Since(0). Use a version of 1 or more, or no @Since for what the first release had");
        refused(Whole.class, "Whole: Whole has @Since but no @Tag. Put @Since on the new component, or on the new " +
            "member of a sealed interface");
    }

    record Blobs(SortedSet<byte[]> blobs) {}

    record Colours(SortedMap<Samples.Colour, Long> counts) {}

    record Growing(SortedSet<Growing> within, @Since(1) int number) implements Comparable<Growing>
    {
        @Override
        public int compareTo(final Growing other)
        {
            return Integer.compare(number, other.number);
        }
    }

    @Test
    void shouldRefuseKeysOfSetsAndMapsWithoutALastingOrder()
    {
        refused(Blobs.class, "Blobs.blobs[]: byte[] has no natural order. Use a number, a string, an enumeration or " +
            "a Comparable record as the key, or use List");
        refused(Colours.class, "Colours.counts[]: Colour is a key, but its tags [7, 0, 300] do not rise. Declare its " +
            "constants in the order of their tags");
        refused(Growing.class, "Growing.within[]: Growing is part of a key, and a key cannot gain components. Put " +
            "the new component into the value, or use a new table or map with a new type of key");
    }

    sealed interface Level {}

    @Tag(1) record Widest(
        long c0, long c1, long c2, long c3, long c4, long c5, long c6, long c7, long c8, long c9,
        long c10, long c11, long c12, long c13, long c14, long c15, long c16, long c17, long c18, long c19,
        long c20, long c21, long c22, long c23, long c24, long c25, long c26, long c27, long c28, long c29,
        long c30, long c31, long c32, long c33, long c34, long c35, long c36, long c37, long c38, long c39,
        long c40, long c41, long c42, long c43, long c44, long c45, long c46, long c47, long c48, long c49,
        long c50, long c51, long c52, long c53, long c54, long c55, long c56, long c57, long c58, long c59,
        long c60, long c61, long c62, List<Optional<Level>> next) implements Level {}

    record TooWide(
        long c0, long c1, long c2, long c3, long c4, long c5, long c6, long c7, long c8, long c9,
        long c10, long c11, long c12, long c13, long c14, long c15, long c16, long c17, long c18, long c19,
        long c20, long c21, long c22, long c23, long c24, long c25, long c26, long c27, long c28, long c29,
        long c30, long c31, long c32, long c33, long c34, long c35, long c36, long c37, long c38, long c39,
        long c40, long c41, long c42, long c43, long c44, long c45, long c46, long c47, long c48, long c49,
        long c50, long c51, long c52, long c53, long c54, long c55, long c56, long c57, long c58, long c59,
        long c60, long c61, long c62, long c63, long c64) {}

    @Test
    void shouldLimitTheComponentsOfARecord()
    {
        refused(TooWide.class, "TooWide: TooWide has more than 64 components. Group them in nested records");
    }

    @Test
    void shouldFitTheWidestRecordAtTheGreatestDepthIntoHalfOfTheUsualStack() throws Exception
    {
        final Codec<Level> codec = Codec.of(Level.class);
        final Object[] components = LongStream.range(0, 64).boxed().toArray();
        components[63] = List.of();
        final List<Level> levels = new ArrayList<>();
        while (levels.size() < 33)
        {
            levels.add((Level)Widest.class.getDeclaredConstructors()[0].newInstance(components));
            components[63] = List.of(Optional.of(levels.getLast()));
        }
        final FutureTask<Level> task = new FutureTask<>(() -> codec.decode(codec.encode(levels.get(31))));
        new Thread(null, task, "small stack", 512 * 1024).start();
        assertEquals(levels.get(31), task.get());
        assertThrows(IllegalArgumentException.class, () -> codec.encode(levels.get(32)));
    }

    @Test
    void shouldSayWhichPackageAModuleMustOpen() throws Exception
    {
        final String pack = Secret.class.getPackageName();
        final ModuleLayer.Controller controller = moduleOf(pack);
        final Module module = controller.layer().findModule("wallet").orElseThrow();
        final Class<?> type = Class.forName(module, Secret.class.getName());
        refused(type, "Secret: the module wallet does not open the package " + pack +
            ". Start Java with --add-opens wallet/" + pack + "=ALL-UNNAMED");
        controller.addOpens(module, pack, Codec.class.getModule());
        assertEquals("Secret[number=1]", Codec.of(type).decode(Samples.bytes("01 02")).toString());
    }

    /** Loads a package of the tests once more, as a named module that neither exports nor opens it. */
    private static ModuleLayer.Controller moduleOf(final String pack)
    {
        final ClassLoader tests = DerivationTest.class.getClassLoader();
        final ModuleReader reader = new ModuleReader()
        {
            @Override
            public Optional<URI> find(final String name)
            {
                return Optional.ofNullable(tests.getResource(name)).map(url -> URI.create(url.toString()));
            }

            @Override
            public Stream<String> list()
            {
                return Stream.empty();
            }

            @Override
            public void close()
            {
            }
        };
        final ModuleReference reference =
            new ModuleReference(ModuleDescriptor.newModule("wallet").packages(Set.of(pack)).build(), null)
            {
                @Override
                public ModuleReader open()
                {
                    return reader;
                }
            };
        final ModuleFinder finder = new ModuleFinder()
        {
            @Override
            public Optional<ModuleReference> find(final String name)
            {
                return Optional.of(reference).filter(found -> "wallet".equals(name));
            }

            @Override
            public Set<ModuleReference> findAll()
            {
                return Set.of(reference);
            }
        };
        final Configuration configuration =
            ModuleLayer.boot().configuration().resolve(finder, ModuleFinder.of(), Set.of("wallet"));
        return ModuleLayer.defineModulesWithOneLoader(configuration, List.of(ModuleLayer.boot()), tests);
    }
}
