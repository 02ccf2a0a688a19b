package io.ukehi.typed;

import io.ukehi.once.RequestKey;
import io.ukehi.records.Codec;
import io.ukehi.statemachine.QueryFailedException;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SessionEnd;
import io.ukehi.statemachine.StateMachineException;
import io.ukehi.table.RefusedException;
import io.ukehi.table.RefusedException.Reason;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

@Tag("compute")
class TypedMachineTest
{
    record Key(String owner, int number)
    {
    }

    record Note(String text)
    {
    }

    /** Runs what the test has set, so that each test shows its own command. */
    private final class Scripted extends TypedMachine<String, String, String>
    {
        final Table<Key, Note> notes = table(1, Key.class, Note.class);
        final Table<Long, String> events = table(2, Long.class, String.class);
        final Table<String, String> names = table(3, String.class, String.class);
        final Table<Alias, String> aliases = table(4, Alias.class, String.class);
        final Table<Long, Alias> aliasesByNumber = table(40, Long.class, Alias.class);
        final MessageType<Note> news = messages(1, Note.class);

        Scripted()
        {
            super(Codecs.of(String.class, String.class, String.class), 2_000_000);
        }

        @Override
        protected String apply(final String command, final Context context)
        {
            return script.apply(this, context);
        }

        @Override
        protected String query(final String query)
        {
            return script.apply(this, null);
        }

        @Override
        protected void applyTimer(final long timerId, final Context context)
        {
            events.put(events.size(), "timer " + timerId + " at " + context.time());
            if (13 == timerId)
            {
                throw new Refused("unlucky");
            }
        }

        @Override
        protected void applySessionOpened(final long sessionId, final EventContext context)
        {
            events.put(events.size(), "opened");
        }

        @Override
        protected void applySessionClosed(final long sessionId, final SessionEnd reason, final EventContext context)
        {
            events.put(events.size(), reason + " at " + context.time());
        }

        @Override
        protected void onEventRefused(
            final RefusedException refusal, final Event event, final long id, final EventContext context)
        {
            context.schedule(id + 1, Duration.ofSeconds(1));
        }
    }

    private BiFunction<Scripted, Context, String> script;
    private final TypedTester<String, String, String> tester = TypedTester.of(Scripted::new);

    private void run(final BiConsumer<Scripted, Context> command)
    {
        script = (machine, context) ->
        {
            command.accept(machine, context);
            return "";
        };
        tester.apply("");
    }

    private Refused refusalOf(final BiConsumer<Scripted, Context> command)
    {
        return assertThrows(Refused.class, () -> run(command));
    }

    private Table<Key, Note> notes()
    {
        return tester.machine(Scripted.class).notes;
    }

    private static String texts(final Range<Key, Note> range)
    {
        return range.stream().map(row -> row.value().text()).collect(Collectors.joining(" "));
    }

    @Test
    void shouldReadRowsInTheOrderOfTheirKeys()
    {
        assertEquals(Optional.empty(), notes().last());
        run((machine, context) -> Stream.of(new Key("b", 2), new Key("ab", 0), new Key("a", 1), new Key("a", -1))
            .forEach(key -> assertTrue(machine.notes.put(key, new Note(key.owner() + key.number())))));

        assertEquals("a-1 a1 ab0 b2", texts(notes().ascending()));
        assertEquals("a1 a-1", texts(notes().descending().withPrefix("a")));
        assertEquals("a1 ab0", texts(notes().ascending().atLeast(new Key("a", 1)).below(new Key("b", 2))));
        assertEquals("b2 ab0", texts(notes().descending().above(new Key("a", 1)).atMost(new Key("b", 2))));
        assertEquals(Optional.of(new Row<>(new Key("a", -1), new Note("a-1"))), notes().first());
        assertEquals(new Key("b", 2), notes().last().orElseThrow().key());
        assertEquals(Optional.of(new Note("ab0")), notes().get(new Key("ab", 0)));
        assertEquals(Optional.empty(), notes().get(new Key("x".repeat(5000), 0)));

        run((machine, context) ->
        {
            for (final Row<Key, Note> row : machine.notes.ascending().withPrefix("a"))
            {
                assertTrue(machine.notes.remove(row.key()));
            }
        });
        assertEquals(2, notes().size());
        assertFalse(notes().contains(new Key("a", 1)));
        assertTrue(notes().contains(new Key("b", 2)));
    }

    @Test
    void shouldTakeARowOnce()
    {
        run((machine, context) -> Stream.of("c", "a", "b")
            .forEach(owner -> machine.notes.put(new Key(owner, 1), new Note(owner))));
        run((machine, context) -> assertEquals(Optional.of(new Note("b")), machine.notes.take(new Key("b", 1))));
        run((machine, context) -> assertEquals(Optional.empty(), machine.notes.take(new Key("b", 1))));

        assertEquals(List.of(new Note("a"), new Note("c")), notes().values().toList());
    }

    @Test
    void shouldRefuseUnlessAConditionHolds()
    {
        run((machine, context) -> Refused.unless(true, "sold out"));

        assertEquals("sold out", refusalOf((machine, context) -> Refused.unless(false, "sold out")).getMessage());
    }

    @Test
    void shouldUndoRowsTimersAndMessagesWhenRefused()
    {
        final Refused refusal = refusalOf((machine, context) ->
        {
            machine.notes.put(new Key("a", 1), new Note("a"));
            context.schedule(1, Duration.ZERO);
            context.publish(7, machine.news, new Note("a"));
            throw new Refused("\u00e4".repeat(2_000_000));
        });
        tester.advance(Duration.ofSeconds(1));

        assertEquals(Reason.BY_STATE_MACHINE, refusal.reason());
        assertEquals("\u00e4".repeat(Refused.MAX_MESSAGE_LENGTH), refusal.getMessage());
        assertEquals(0, notes().size());
        assertEquals(1, tester.machine(Scripted.class).events.size());
        assertEquals(List.of(), tester.published(7, Codec.of(Note.class)));
    }

    @Test
    @Tag("long")
    void shouldRefuseAndKeepRunningWhenInputExceedsALimit()
    {
        final Note large = new Note("x".repeat(1_000_000));
        final Note huge = new Note("x".repeat(1023 * 1024));
        final Key key = new Key("a", 1);
        assertEquals(
            List.of(Reason.KEY_TOO_LONG, Reason.VALUE_TOO_LONG, Reason.STATE_LIMIT, Reason.REPLY_TOO_LONG,
            Reason.NOT_ENCODABLE, Reason.NOT_ENCODABLE, Reason.TOPIC_LIMIT),
            Stream.<BiConsumer<Scripted, Context>>of(
            (machine, context) -> machine.notes.put(new Key("x".repeat(5000), 1), large),
            (machine, context) -> machine.notes.put(key, huge),
            (machine, context) -> IntStream.range(0, 3).forEach(i -> machine.notes.put(new Key("a", i), large)),
            (machine, context) -> context.push(context.sessionId(), machine.news, huge),
            (machine, context) -> machine.notes.put(key, new Note("\ud83d")),
            (machine, context) -> machine.notes.ascending().withPrefix("\ud83d"),
            (machine, context) -> IntStream.rangeClosed(0, Services.MAX_TOPICS)
            .forEach(topic -> context.publish(topic, machine.news, new Note(""))))
            .map(command -> refusalOf(command).reason()).toList());

        script = (machine, context) -> machine.notes.put(key, large) + huge.text();
        assertEquals(Reason.REPLY_TOO_LONG, assertThrows(Refused.class, () -> tester.apply("")).reason());
        assertEquals(0, notes().size());

        script = (machine, context) -> huge.text().substring(4);
        assertEquals(Encoder.MAX_REPLY_LENGTH, tester.untyped().apply(new byte[1]).length);
    }

    @Test
    void shouldNameTheComponentOnlyInTheTesterWhenAValueHasNoEncoding()
    {
        final Refused refusal = refusalOf((machine, context) -> machine.notes.put(new Key("a", 1), new Note(null)));
        assertTrue(refusal.getMessage().contains("Note.text"), refusal.getMessage());
        assertEquals("\3a value of table 1", new String(tester.untyped().apply(new byte[1]), StandardCharsets.UTF_8));
    }

    @Test
    void shouldWriteTheDocumentedEnvelope()
    {
        script = (machine, context) -> "ok";
        assertEquals("00026f6b", HexFormat.of().formatHex(tester.untyped().apply(new byte[1])));
        refusalOf((machine, context) -> machine.notes.put(new Key("x".repeat(5000), 1), new Note("")));
        assertEquals("05", HexFormat.of().formatHex(tester.untyped().apply(new byte[1])));

        final List<Reason> reasons = IntStream.of(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 255).mapToObj(code -> assertThrows(
            Refused.class, () -> Envelope.open(new byte[]{(byte)code}, Codec.of(String.class))).reason()).toList();
        assertEquals("[BY_STATE_MACHINE, MALFORMED, NOT_ENCODABLE, STATE_LIMIT, KEY_TOO_LONG, VALUE_TOO_LONG, " +
            "WRITE_LIMIT, REPLY_TOO_LONG, TIMER_LIMIT, TOPIC_LIMIT, UNKNOWN]", reasons.toString());
        assertEquals(Reason.values().length, reasons.size());
    }

    @Test
    @Tag("long")
    void shouldPassTimersSessionsAndMessages()
    {
        final Instant start = tester.now();
        run((machine, context) ->
        {
            context.schedule(1, context.time().plusSeconds(5));
            context.schedule(13, Duration.ofSeconds(1));
            context.schedule(2, Instant.MAX);
            context.schedule(3, Duration.ofSeconds(Long.MAX_VALUE));
            context.schedule(4, Duration.ofSeconds(3));
            assertTrue(context.cancel(4));
            context.push(context.sessionId(), machine.news, new Note("to you"));
            context.publish(7, machine.news, new Note("to all"));
        });
        assertEquals(List.of(new Note("to you")), tester.pushed(Codec.of(Note.class)));
        assertEquals(List.of(new Note("to all")), tester.published(7, Codec.of(Note.class)));
        tester.restart();
        tester.advance(Duration.ofSeconds(10));
        tester.closeSession();

        assertEquals(
            List.of("opened", "timer 14 at " + start.plusSeconds(2), "timer 1 at " + start.plusSeconds(5),
            "CLOSED_BY_CLIENT at " + start.plusSeconds(10)),
            tester.machine(Scripted.class).events.ascending().stream().map(Row::value).toList());
    }

    @Test
    void shouldShowTheNameOfTheSenderAlsoAfterARestart()
    {
        script = (machine, context) -> context.senderName().orElse("nobody");
        assertEquals("nobody", tester.apply(""));
        tester.untyped().sender("gateway-7");
        assertEquals("gateway-7", tester.apply(""));
        tester.untyped().restart();
        assertEquals("gateway-7", tester.apply(""));
        tester.untyped().sender("gateway-8");
        assertEquals("gateway-8", tester.apply(""));
    }

    @Test
    void shouldKeepRepliesAndRefusalsUnderTheirKeys()
    {
        script = (machine, context) -> context.index() + " " + context.fencingToken() + " " + context.client();
        final TypedReply<String> first = tester.apply(RequestKey.of("a"), "");
        assertEquals(first.index() + " " + first.fencingToken() + " Optional.empty", first.value());
        assertTrue(tester.apply(RequestKey.of("a"), "").isRepeated());
        assertEquals(
            new TypedSettlement.Applied<>(first.index(), first.fencingToken(), first.value()),
            tester.settle(RequestKey.of("a")));

        script = (machine, context) -> null;
        assertThrows(Refused.class, () -> tester.apply(RequestKey.of("b"), ""));
        assertTrue(tester.settle(RequestKey.of("b")) instanceof TypedSettlement.Declined<String> declined &&
            Reason.NOT_ENCODABLE == declined.refusal().reason());
        assertEquals(new TypedSettlement.NeverApplied<>(), tester.settle(RequestKey.of("c")));
    }

    @Test
    void shouldFailOnlyTheQueryButStopAtACommandWhenCodeThrows()
    {
        script = (machine, context) -> "" + machine.notes.put(new Key("a", 1), new Note(""));
        assertThrows(QueryFailedException.class, () -> tester.query(""));
        script = (machine, context) -> machine.notes.first().orElseThrow(() -> new Refused("none")).toString();
        assertEquals("none", assertThrows(Refused.class, () -> tester.query("")).getMessage());
        assertThrows(StateMachineException.class, () -> run((machine, context) -> Integer.parseInt("x")));
    }

    @Test
    void shouldEncodeATextKeyAgainAfterAnotherKeyOrAFailure()
    {
        final String name = "alice";
        final Scripted machine = tester.machine(Scripted.class);
        run((scripted, context) -> scripted.names.put(name, "one"));
        assertTrue(machine.names.contains(name));
        assertFalse(machine.events.contains(7L));
        assertTrue(machine.names.contains(name));
        assertThrows(Refused.class, () -> machine.names.contains("half a pair: " + (char)0xD800));
        assertThrows(Refused.class, () -> machine.names.contains(null));
        assertEquals(Optional.of("one"), machine.names.get(name));
        assertFalse(machine.names.contains("bob"));
    }

    private static Runnable onAlias;

    record Alias(int number)
    {
        @Override
        public int number()
        {
            onAlias.run();
            return number;
        }
    }

    @Test
    void shouldEncodeATextKeyAgainThatWasUsedWhileAnotherKeyWasEncoded()
    {
        final String name = "alice";
        final Scripted machine = tester.machine(Scripted.class);
        run((scripted, context) -> scripted.names.put(name, "one"));
        onAlias = () -> assertTrue(machine.names.contains(name));
        assertFalse(machine.aliases.contains(new Alias(1)));
        assertTrue(machine.names.contains(name));
    }

    @Test
    void shouldKeepTheKeyOfARowWhoseValueReadsItsTable()
    {
        final Scripted machine = tester.machine(Scripted.class);
        onAlias = () -> List.of(2L, 3L, 4L).forEach(machine.aliasesByNumber::contains);
        run((scripted, context) -> scripted.aliasesByNumber.put(1L, new Alias(7)));

        assertEquals(List.of(1L), machine.aliasesByNumber.ascending().stream().map(Row::key).toList());
    }

    @Test
    void shouldKeepAForeignThreadOutOfTheMachinesBuffers()
    {
        run((machine, context) -> machine.notes.put(new Key("a", 1), new Note("")));
        final Scripted machine = tester.machine(Scripted.class);
        onAlias = () -> fail("the key is encoded");
        final Throwable failure = CompletableFuture.runAsync(
            () -> machine.aliases.get(new Alias(1)), task -> new Thread(task).start()).handle((no, ex) -> ex).join();
        assertTrue(failure.getCause() instanceof IllegalStateException, failure::toString);
    }

    private static class Echo<R, C> extends TypedMachine<C, Key, R>
    {
        @Override
        protected R apply(final C command, final Context context)
        {
            return null;
        }
    }

    @Test
    void shouldFindTheTypesThroughGenericSuperclasses()
    {
        final class Named extends Echo<Long, Note>
        {
        }
        assertEquals(Codecs.of(Note.class, Key.class, Long.class), new Named().codecs());
        assertTrue(assertThrows(IllegalArgumentException.class, Echo::new).getMessage().contains("parameter C"));
    }

    @Test
    void shouldRefuseLateAndRepeatedDeclarations()
    {
        assertThrows(IllegalArgumentException.class, () -> new Scripted().messages(1, Key.class));
        assertThrows(IllegalStateException.class, () -> tester.machine(Scripted.class).messages(2, Key.class));
    }

    /** Like a codec for SBE, it skips bytes that have no value, throws what it likes, and reads without a length. */
    private static final class Flyweight implements Codec<Long>
    {
        @Override
        public int encode(final Long value, final MutableDirectBuffer buffer, final int offset, final int version)
        {
            if (100 == value)
            {
                throw new IllegalStateException("too large for its field");
            }
            buffer.setMemory(offset, value < 0 ? Long.BYTES : 1, value.byteValue());
            return Long.BYTES;
        }

        @Override
        public Long decode(final DirectBuffer buffer, final int offset, final int length, final int version)
        {
            return buffer.getLong(offset, ByteOrder.LITTLE_ENDIAN);
        }
    }

    private static TypedTester<Long, Long, Long> withFlyweights()
    {
        final Flyweight codec = new Flyweight();
        return TypedTester.of(() -> new TypedMachine<Long, Long, Long>(new Codecs<>(codec, codec, codec))
        {
            @Override
            protected Long apply(final Long command, final Context context)
            {
                return command + 1;
            }

            @Override
            protected Long query(final Long query)
            {
                return -1L;
            }
        });
    }

    @Test
    void shouldRefuseWhenACustomCodecReadsPastTheCommandOrThrows()
    {
        final TypedTester<Long, Long, Long> custom = withFlyweights();
        assertEquals(2, custom.untyped().apply(new byte[3])[0]);
        assertEquals(Reason.NOT_ENCODABLE, assertThrows(Refused.class, () -> custom.apply(99L)).reason());
        assertEquals(8, custom.apply(7L));
    }

    @Test
    void shouldLeaveNothingOfAQueryInTheBytesThatACustomCodecSkips()
    {
        final TypedTester<Long, Long, Long> custom = withFlyweights();
        assertEquals(-1, custom.query(0L));
        assertEquals(8, custom.apply(7L));
    }
}
