package io.ukehi.typed;

import io.ukehi.records.Codec;
import io.ukehi.records.Since;
import io.ukehi.records.Tag;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.table.RefusedException.Reason;
import io.ukehi.testkit.StateMachineTester;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Two builds of one program. The second has a further command, and further components in commands and rows. */
class UpgradeTest
{
    private static final long SEED = Long.getLong("ukehi.test.seed", 1);

    static final class Old extends TypedMachine<Old.Command, String, Old.Account>
    {
        sealed interface Command
        {
        }

        @Tag(1)
        record Pay(String account, long amount) implements Command
        {
        }

        record Account(long balance)
        {
        }

        final Table<String, Account> accounts = table(1, String.class, Account.class);

        @Override
        protected Account apply(final Command command, final Context context)
        {
            final Pay pay = (Pay)command;
            accounts.put(pay.account(), new Account(query(pay.account()).balance() + pay.amount()));
            return query(pay.account());
        }

        @Override
        protected Account query(final String account)
        {
            return accounts.get(account).orElse(new Account(0));
        }
    }

    static final class New extends TypedMachine<New.Command, String, New.Account>
    {
        sealed interface Command
        {
        }

        @Tag(1)
        record Deposit(String account, long amount, @Since(1) String note) implements Command
        {
        }

        @Tag(2)
        @Since(1)
        record Close(String account) implements Command
        {
        }

        record Account(long balance, @Since(1) String note, @Since(2) long changedAt)
        {
        }

        final Table<String, Account> accounts = table(1, String.class, Account.class);

        @Override
        protected Account apply(final Command command, final Context context)
        {
            if (command instanceof Deposit(String account, long amount, String note))
            {
                accounts.put(account, new Account(query(account).balance() + amount, note, context.index()));
                return query(account);
            }
            accounts.remove(((Close)command).account());
            return query("");
        }

        @Override
        protected Account query(final String account)
        {
            return accounts.get(account).orElse(new Account(0, "", 0));
        }
    }

    private static final Codec<Old.Command> OLD = Codec.of(Old.Command.class);
    private static final Codec<New.Command> NEW = Codec.of(New.Command.class);

    private Supplier<TypedMachine<?, ?, ?>> program = Old::new;

    @Test
    void shouldReplayOldLogsAndLoadOldSnapshotsWhenRecordsHaveGainedComponents()
    {
        final StateMachineTester<TypedMachine<?, ?, ?>> cluster = new StateMachineTester<>(() -> program.get());
        cluster.apply(OLD.encode(new Old.Pay("al", 30)));
        cluster.apply(OLD.encode(new Old.Pay("bo", 5)));
        // The replay must refuse this command too, although the new program could apply it.
        final byte[] early = cluster.apply(NEW.encode(new New.Deposit("al", 1000, "too early")));
        assertEquals(
            Reason.MALFORMED, assertThrows(Refused.class, () -> Envelope.open(early, Codec.of(Long.class))).reason());

        program = New::new;
        cluster.restart();

        final Codec<New.Account> accounts = Codec.of(New.Account.class);
        assertEquals(2, cluster.machine().versionInForce());
        assertEquals(
            new New.Account(30, "", 0), Envelope.open(cluster.query(Codec.of(String.class).encode("al")), accounts));
        final byte[] reply = cluster.apply(NEW.encode(new New.Deposit("al", 1, "rent")));
        assertEquals("rent", Envelope.open(reply, accounts).note());
        assertEquals(new Old.Account(31), Envelope.open(reply, Codec.of(Old.Account.class).lenient()));

        cluster.restart();
        final byte[] answer = cluster.query(Codec.of(String.class).encode("al"));
        assertEquals(Envelope.open(reply, accounts), Envelope.open(answer, accounts));
    }

    /** The tester's two replicas are an old and a new member here, and it compares their replies and states. */
    @Test
    void shouldRefuseCutAndDamagedCommandsAlikeOnOldAndNewMembers()
    {
        System.out.println("ukehi.test.seed=" + SEED);
        final SplittableRandom random = new SplittableRandom(SEED);
        final Iterator<TypedMachine<?, ?, ?>> members = List.<TypedMachine<?, ?, ?>>of(new Old(), new New()).iterator();
        final StateMachineTester<StateMachine> cluster = new StateMachineTester<>(() -> atVersionZero(members.next()));
        final List<New.Command> commands = List.of(
            new New.Deposit("alice", 300, ""), new New.Deposit("alice", 0, "note"), new New.Close("alice"));
        cluster.apply(NEW.encode(commands.getFirst()));
        int refused = 0;
        for (int i = 0; i < 2000; i++)
        {
            final byte[] whole = NEW.encode(commands.get(i % commands.size()));
            final boolean isCut = random.nextBoolean();
            final byte[] bytes = isCut ? Arrays.copyOf(whole, random.nextInt(whole.length)) : whole;
            if (!isCut)
            {
                bytes[random.nextInt(bytes.length)] = (byte)random.nextInt(random.nextBoolean() ? 10 : 256);
            }
            final long digest = cluster.machine().stateDigest();
            final byte[] reply = cluster.apply(bytes);
            if (isCut || Envelope.VALUE != reply[0])
            {
                assertEquals(2, reply[0]);
                assertEquals(digest, cluster.machine().stateDigest());
                assertEquals(2, cluster.query(Arrays.copyOf(new byte[]{9}, i % 9))[0]);
                refused++;
            }
        }
        assertTrue(refused > 1000 && refused < 2000, "refused: " + refused);
    }

    /** Each of the tester's replicas is alone, so it would raise the version at once. */
    private static StateMachine atVersionZero(final StateMachine machine)
    {
        return (StateMachine)Proxy.newProxyInstance(
            StateMachine.class.getClassLoader(), new Class<?>[]{StateMachine.class},
            (proxy, method, args) -> "rulesVersion".equals(method.getName()) ? 0 : method.invoke(machine, args));
    }

    @Test
    void shouldTakeTheVersionFromTablesMessagesAndLogic()
    {
        class Plain extends TypedMachine<Long, Long, Long>
        {
            @Override
            protected Long apply(final Long command, final Context context)
            {
                return command;
            }
        }
        final Plain withTable = new Plain();
        withTable.table(1, Long.class, New.Account.class);
        final Plain withMessages = new Plain();
        withMessages.messages(1, New.Command.class);
        final Plain withLogic = new Plain()
        {
            @Override
            protected int logicVersion()
            {
                return 5;
            }
        };
        assertEquals(
            List.of(0, 2, 1, 5),
            Stream.of(new Plain(), withTable, withMessages, withLogic).map(Plain::rulesVersion).toList());
    }

    @Test
    void shouldAcceptAdditionsButNoRemovalsInTheStoredSchema(@TempDir final Path directory)
    {
        final Path file = directory.resolve("ledger.schema");
        assertThrows(AssertionError.class, () -> TypedTester.of(Old::new).checkSchema(file));
        TypedTester.of(Old::new).checkSchema(file);
        assertThrows(AssertionError.class, () -> TypedTester.of(New::new).checkSchema(file));
        TypedTester.of(New::new).checkSchema(file);
        assertThrows(AssertionError.class, () -> TypedTester.of(Old::new).checkSchema(file));
    }

    /** The first build of another program. The second one notes its commands in a table and in messages. */
    private static class Echo extends TypedMachine<Long, Long, Long>
    {
        @Override
        protected Long apply(final Long command, final Context context)
        {
            return command;
        }
    }

    private static final class NotingEcho extends Echo
    {
        private final Table<Long, Long> notes = table(1, Long.class, Long.class);
        private final MessageType<Long> news = messages(1, Long.class);

        NotingEcho since(final int version)
        {
            notes.since(version);
            news.since(version);
            return this;
        }

        @Override
        protected Long apply(final Long command, final Context context)
        {
            assertTrue(notes.put(command, command));
            assertEquals(notes.size(), context.push(context.sessionId(), news, command));
            assertEquals(notes.size(), context.publish(7, news, command));
            return command;
        }
    }

    @Test
    void shouldRefuseANewTableAndNewMessagesWithoutTheirVersion(@TempDir final Path directory) throws IOException
    {
        final Path file = Files.writeString(directory.resolve("echo.schema"), new Echo().schema().toString());
        final String text =
            assertThrows(AssertionError.class, () -> TypedTester.of(NotingEcho::new).checkSchema(file)).getMessage();
        assertTrue(text.contains("values of table 1 is new") && text.contains("messages of type 1 is new"), text);
        assertEquals(List.of(), new NotingEcho().since(1).schema().conflictsWith(Files.readString(file)));
    }

    @Test
    void shouldLeaveANewTableEmptyAndSendNoNewMessagesBelowTheirVersion()
    {
        final Iterator<Echo> members = List.of(new Echo(), new NotingEcho().since(1)).iterator();
        new StateMachineTester<>(() -> atVersionZero(members.next())).apply(Codec.of(Long.class).encode(5L));

        final TypedTester<Long, Long, Long> upgraded = TypedTester.of(() -> new NotingEcho().since(1));
        upgraded.apply(5L);
        assertEquals(1, upgraded.machine(NotingEcho.class).notes.size());
        assertThrows(IllegalStateException.class, () -> upgraded.machine(NotingEcho.class).since(2));
        assertThrows(IllegalArgumentException.class, () -> new NotingEcho().since(0));
    }

    private static final class CountingEcho extends Echo
    {
        private final Table<String, Long> counts = table(1, String.class, Long.class).since(1);

        @Override
        protected Long apply(final Long command, final Context context)
        {
            final String key = "half a pair: \ud83d";
            counts.put(key, counts.get(key).orElse(0L) + 1);
            return counts.contains(key) || counts.take(key).isPresent() ||
                counts.ascending().atLeast(key).first().isPresent() ? -1 : command;
        }
    }

    @Test
    void shouldRefuseNoCommandForAKeyOfANewTableBelowItsVersion()
    {
        final Iterator<Echo> members = List.of(new Echo(), new CountingEcho()).iterator();
        // The tester fails if the two members reply differently.
        new StateMachineTester<>(() -> atVersionZero(members.next())).apply(Codec.of(Long.class).encode(5L));

        assertThrows(Refused.class, () -> TypedTester.of(CountingEcho::new).apply(5L));
    }
}
