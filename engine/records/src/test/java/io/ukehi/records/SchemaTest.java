package io.ukehi.records;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Most tests edit the stored text, which then stands for an earlier build with other records. */
class SchemaTest
{
    sealed interface Command {}

    @Tag(2) @Since(1) record Hold(Key key, Optional<Command> then) implements Command {}

    @Tag(1) record Transfer(String from, String to, long amount, @Since(1) List<Kind> kinds) implements Command {}

    @Tag(3) record Rate(SortedMap<Samples.Point, Kind> rates) implements Command {}

    enum Kind
    {
        @Tag(2) CARD, @Tag(1) CASH, @Tag(3) @Since(1) WIRE
    }

    record Key(String owner, int number) {}

    private static final Schema SCHEMA =
        Schema.of(1).with("commands", Codec.of(Command.class)).with("table 1", KeyCodec.of(Key.class));
    private static final String TEXT = """
        # The types in the logs and snapshots of a Ukehi state machine. Schema.check writes this file.
        version 1

        value commands: Command
        key table 1: Key

        sealed Command
            1: Transfer
            2: Hold since 1
            3: Rate

        record Hold
            key: Key
            then: optional<Command>

        record Key
            owner: string
            number: int

        enum Kind
            1: CASH
            2: CARD
            3: WIRE since 1

        record Point
            x: int
            side: Side

        record Rate
            rates: map<Point, Kind>

        enum Side
            1: BUY
            2: SELL
            40000: BOTH

        record Transfer
            from: string
            to: string
            amount: long
            kinds: list<Kind> since 1
        """;

    /** The text with replacements, given as pairs. */
    private static String stored(final String... edits)
    {
        String text = TEXT;
        for (int i = 0; i < edits.length; i += 2)
        {
            assertTrue(text.contains(edits[i]), edits[i]);
            text = text.replace(edits[i], edits[i + 1]);
        }
        return text;
    }

    private static void expect(final String stored, final String... conflicts)
    {
        assertEquals(List.of(conflicts), SCHEMA.conflictsWith(stored));
    }

    @Test
    void shouldKeepTheTextOfADescription()
    {
        assertEquals(TEXT, SCHEMA.toString());
        expect(TEXT);
        expect(TEXT.replace("\n", "\r\n"));
    }

    @Test
    void shouldAcceptRenamingAndProperAdditions()
    {
        expect(stored("Transfer", "Payment", "from:", "source:", "Kind", "Way", "CASH", "COINS", "Command", "Order"));
        expect(stored("version 1", "version 0", "    2: Hold since 1\n", "", "    3: WIRE since 1\n", "",
            "    kinds: list<Kind> since 1\n", ""));
        assertEquals(List.of(), Schema.of(2).with("commands", Codec.of(EvolutionTest.New.Command.class))
            .conflictsWith(Schema.of(0).with("commands", Codec.of(EvolutionTest.Old.Command.class)).toString()));
    }

    @Test
    void shouldNameRemovedReorderedAndRetypedComponents()
    {
        final String order = ". Keep the order, and add components only at the end";
        final String type = ". Keep its type, and add a component with the new one";
        expect(stored("then: optional<Command>", "then: optional<Command>\n    ttl: duration"),
            "Hold.ttl was removed. Keep it, even if nothing uses it");
        expect(stored("    key: Key\n", "    key: Key\n    ttl: duration\n"),
            "Hold.ttl was removed. Keep it, even if nothing uses it", "Hold.then moved from position 3 to 2" + order);
        expect(stored("from: string\n    to:", "to: string\n    from:"),
            "Transfer.to moved from position 1 to 2" + order, "Transfer.from moved from position 2 to 1" + order);
        expect(stored("    key: Key\n", ""), "Hold.then moved from position 1 to 2" + order);
        expect(stored("amount: long", "amount: int"), "Transfer.amount was int and is now long" + type);
        expect(stored("list<Kind>", "set<Kind>"), "Transfer.kinds was set<Kind> and is now list<Kind>" + type);
        expect(stored("list<Kind>", "list<Side>"), "Transfer.kinds was list<Side> and is now list<Kind>" + type);
        expect(stored("list<Kind>", "Kind"), "Transfer.kinds was Kind and is now list<Kind>" + type);
        expect(stored("x: int", "x: long"), "Point.x was long and is now int" + type);
    }

    @Test
    void shouldNameRemovedMovedAndReusedTags()
    {
        expect(stored("3: Rate\n", "3: Rate\n    4: Audit\nrecord Audit\n"),
            "The tag 4 of Command, Audit, was removed. Keep it, because old bytes may have it");
        expect(stored("3: Rate\n", "4: Rate\n"), "Rate of Command had the tag 4 and now has 3. Keep its tag");
        expect(stored("Rate", "Freeze", "rates: map<Point, Kind>", "account: string"),
            "Rate.account was string and is now map<Point, Kind>. Keep its type, and add a component with the new one",
            "The tag 3 of Command stood for Freeze and is reused for Rate. Keep the old one, and give the new one a " +
            "new tag");
        expect(stored("1: CASH\n    2: CARD", "1: CARD\n    2: CASH"),
            "CARD of Kind had the tag 1 and now has 2. Keep its tag",
            "CASH of Kind had the tag 2 and now has 1. Keep its tag");
        expect(stored("1: CASH\n", "1: COINS\n    9: CASH\n"),
            "The tag 1 of Kind stood for COINS and is reused for CASH. Keep the old one, and give the new one a new " +
            "tag",
            "CASH of Kind had the tag 9 and now has 1. Keep its tag");
        expect(stored("2: SELL\n", "2: SELL\n    3: LEND\n"),
            "The tag 3 of Side, LEND, was removed. Keep it, because old bytes may have it");
    }

    @Test
    void shouldNameAdditionsWithoutAHigherVersion()
    {
        final String isNew = " is new, but members of version 1 do not know it. Give it @Since(2)";
        expect(stored("    kinds: list<Kind> since 1\n", ""), "Transfer.kinds" + isNew);
        expect(stored("    then: optional<Command>\n", ""), "Hold.then" + isNew);
        expect(stored("    2: Hold since 1\n", ""), "The tag 2 of Command, Hold," + isNew);
        expect(stored("    2: CARD\n", ""), "The tag 2 of Kind, CARD," + isNew);
        expect(stored("list<Kind> since 1", "list<Kind>"),
            "Transfer.kinds came with version 0, but now claims 1. Remove its @Since");
        expect(stored("3: Rate\n", "3: Rate since 1\n"),
            "The tag 3 of Command, Rate, came with version 1, but now claims 0. Keep @Since(1)");
        expect(stored("version 1", "version 2"),
            "The version fell from 2 to 1. A cluster never lowers its version, so keep it");
    }

    @Test
    void shouldNameAdditionsToKeys()
    {
        final String isNew = " is new, but a key cannot gain components. Put it into the value";
        expect(stored("    side: Side\n", ""), "Point.side" + isNew);
        assertTrue(SCHEMA.conflictsWith(stored("    number: int\n", "")).contains("Key.number" + isNew));
    }

    @Test
    void shouldNameChangedCodecs()
    {
        expect(stored("key table 1: Key", "key table 1: Key\nkey table 2: Key"),
            "The codec of table 2 was removed or renamed. Keep it under its name");
        expect(stored("key table 1", "value table 1"),
            "The codec of table 1 changed between Codec and KeyCodec, which write different bytes. Keep its kind");
        expect(stored("commands: Command", "commands: custom"),
            "The codec of commands was for custom and is now for Command. Keep its type");
    }

    @Test
    void shouldNameANewCodecWithoutAHigherVersion()
    {
        final Codec<String> codec = Codec.of(String.class);
        final String first = Schema.of(1).toString();
        assertEquals(List.of("The codec of notes is new, but members of version 1 do not know it. Declare its table " +
            "or its messages with since(2), or pass 2 to Schema.with"),
            Schema.of(2).with("notes", codec, 1).conflictsWith(first));
        final Schema second = Schema.of(2).with("notes", codec, 2);
        assertTrue(second.toString().endsWith("value notes: string since 2\n"), second::toString);
        assertEquals(List.of(), second.conflictsWith(first));
        assertEquals(List.of(), second.conflictsWith(second.toString()));
        assertEquals(List.of("The codec of notes came with version 2, but now claims 0. Keep its version"),
            Schema.of(2).with("notes", codec).conflictsWith(second.toString()));
        assertThrows(IllegalArgumentException.class, () -> second.with("later", codec, 3));
        assertThrows(IllegalArgumentException.class, () -> second.with("earlier", codec, -1));
    }

    @Test
    void shouldTellTypesWithTheSameNameApartAndListCustomCodecs()
    {
        final Codec<Byte> custom = new Codec<>()
        {
            @Override
            public int encode(final Byte value, final MutableDirectBuffer buffer, final int offset, final int version)
            {
                buffer.putByte(offset, value);
                return 1;
            }

            @Override
            public Byte decode(final DirectBuffer buffer, final int offset, final int length, final int version)
            {
                return buffer.getByte(offset);
            }
        };
        assertEquals((byte)7, custom.lenient().decode(custom.encode((byte)7)));
        final Schema schema = SCHEMA.with("replies", Codec.of(Samples.Transfer.class)).with("queries", custom);
        final String text = schema.toString();
        assertTrue(text.contains("value queries: custom\nvalue replies: " + Samples.Transfer.class.getName()), text);
        assertTrue(text.contains("1: " + Transfer.class.getName()), text);
        assertEquals(List.of(), schema.conflictsWith(text));
        assertEquals(List.of(), schema.conflictsWith(text.replace(Transfer.class.getName(), "Transfer")));
    }

    @Test
    void shouldRefuseADamagedDescriptionAndWrongArguments()
    {
        final String damaged = "the stored description is damaged: %s. Restore it from version control";
        assertEquals(damaged.formatted("it does not begin with its version"), refusal(() -> SCHEMA.conflictsWith("")));
        assertEquals(damaged.formatted("the line \"=======\" is unknown or repeated"),
            refusal(() -> SCHEMA.conflictsWith(TEXT + "=======")));
        assertEquals(damaged.formatted("the line \"record Key\" is unknown or repeated"),
            refusal(() -> SCHEMA.conflictsWith(TEXT + "record Key")));
        assertEquals(damaged.formatted("it does not declare Transfer"),
            refusal(() -> SCHEMA.conflictsWith(TEXT.substring(0, TEXT.indexOf("record Transfer")))));
        assertEquals("the codec of commands has the version 1, but the state machine has only 0: raise its " +
            "rulesVersion()", refusal(() -> Schema.of(0).with("commands", Codec.of(Command.class))));
        assertEquals("the version must be 0 or more, but is -1", refusal(() -> Schema.of(-1)));
        for (final String name : List.of("commands", "a: b", ""))
        {
            assertEquals("the name \"" + name + "\" is invalid or taken: give each codec its own name of letters, " +
                "digits and single spaces", refusal(() -> SCHEMA.with(name, Codec.of(Key.class))));
        }
    }

    @Test
    void shouldWriteAMissingFileAndFailOnce(@TempDir final Path directory) throws IOException
    {
        final Path file = directory.resolve("resources/wallet.schema");
        assertEquals(file + " did not exist and has now been written: put it under version control, and run the " +
            "test again", assertThrows(AssertionError.class, () -> SCHEMA.check(file)).getMessage());
        assertEquals(TEXT, Files.readString(file));
        SCHEMA.check(file);
    }

    @Test
    void shouldUpdateTheFileOnlyAfterHarmlessChanges(@TempDir final Path directory) throws IOException
    {
        final Path file = Files.writeString(directory.resolve("wallet.schema"), stored("from:", "source:"));
        final String message = assertThrows(AssertionError.class, () -> SCHEMA.check(file)).getMessage();
        assertTrue(message.endsWith("commit it, and run the test again"), message);
        assertEquals(TEXT, Files.readString(file));
        SCHEMA.check(file);

        final String conflicting = stored("amount: long", "amount: int");
        Files.writeString(file, conflicting);
        assertEquals("these changes since " + file + " would misread old bytes, or make members disagree:\n" +
            "- Transfer.amount was int and is now long. Keep its type, and add a component with the new one\n" +
            "If no cluster has ever run the types in that file, restore the file of your last release, or delete it " +
            "if there was no release.", assertThrows(AssertionError.class, () -> SCHEMA.check(file)).getMessage());
        assertEquals(conflicting, Files.readString(file));
    }

    private static String refusal(final Runnable call)
    {
        return assertThrows(IllegalArgumentException.class, call::run).getMessage();
    }
}
