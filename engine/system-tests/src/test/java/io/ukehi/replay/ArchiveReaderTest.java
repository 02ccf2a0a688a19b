package io.ukehi.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.LocalMembers;
import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.internal.cli.offline.RestoreCommand;
import io.ukehi.internal.storage.Seal;
import io.ukehi.node.NodeCounters;
import io.ukehi.node.UkehiNode;
import io.ukehi.push.MessageListener;
import io.ukehi.push.OtherHistoryException;
import io.ukehi.push.Position;
import io.ukehi.records.Codec;
import io.ukehi.tap.LogSubscriber;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A read model that was down catches up from the archive, and goes on with the running member. */
@Tag("long")
@Timeout(120)
class ArchiveReaderTest
{
    private static final Codec<Bank.Command> COMMANDS = Codec.of(Bank.Command.class);
    private static final Codec<Bank.Paid> PAID = Codec.of(Bank.Paid.class);

    @TempDir
    private Path root;
    private final LocalMembers local = new LocalMembers(1);
    private final List<Long> indexes = new ArrayList<>();
    private UkehiNode node;

    @AfterEach
    void close()
    {
        CloseHelper.close(node);
    }

    private Path archive()
    {
        return root.resolve("archive");
    }

    /** A member that stops archives all its entries. */
    private void restart()
    {
        close();
        node = UkehiNode.launch(local.context(1, root.resolve("data"))
            .archiveDirectoryName(archive().toString())
            .errorHandler(error -> {})
            .stateMachine(new Bank()));
    }

    private void pay(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            indexes.add(node.submit(COMMANDS.encode(new Bank.Pay("ann", 1))).join().index());
        }
        Await.await(() -> node.counter(NodeCounters.Kind.CHECKED_INDEX) > indexes.getLast());
        // The result of that check follows it in the log.
        final long checkedIndex = node.counter(NodeCounters.Kind.CHECKED_INDEX);
        Await.await(() -> node.counter(NodeCounters.Kind.APPLIED_INDEX) > checkedIndex);
    }

    private ClientContext client()
    {
        return new ClientContext().embeddedDriver(true).endpoints(local.endpoints());
    }

    @Test
    void shouldDeliverEachCommandOnce()
    {
        restart();
        pay(3);
        final List<Long> got = new ArrayList<>();
        final Position stored = follow(Position.ofIndex(1), got, 3);
        pay(2);
        node.submit(COMMANDS.encode(new Bank.Audit("ann"))).join();
        pay(2);
        restart();
        pay(2);

        // The read model fails once, and resumes at the position that it has stored.
        final Position[] last = {stored};
        assertThrows(ArithmeticException.class, () ->
            ArchiveReader.commands(archive(), new Bank(), stored, (header, buffer, offset, length, next) ->
            {
                got.add(header.index() / (4 == got.size() ? 0 : 1));
                last[0] = next;
            }));
        final Position end = ArchiveReader.commands(archive(), new Bank(), last[0], (header, buffer, at, length, to) ->
        {
            assertEquals(new Bank.Pay("ann", 1), COMMANDS.decode(buffer, at, length, 0));
            got.add(header.index());
        });
        assertTrue(got.size() >= 7);
        assertEquals(stored.history(), end.history());

        pay(1);
        follow(end, got, indexes.size());
        assertEquals(indexes, got);
        assertThrows(OtherHistoryException.class,
            () -> ArchiveReader.commands(archive(), new Bank(), new Position(end.history() + 1, 1, 0), null));
    }

    private Position follow(final Position from, final List<Long> got, final int count)
    {
        try (LogSubscriber subscriber = LogSubscriber.from(client(), from))
        {
            while (got.size() < count)
            {
                subscriber.poll((header, buffer, offset, length) -> got.add(header.index()), Duration.ofMillis(100));
            }

            return subscriber.position();
        }
    }

    @Test
    void shouldFollowARestoreAndDeliverNothingThatItHasUndone()
    {
        restart();
        pay(4);
        close();
        final List<Position> positions = new ArrayList<>();
        ArchiveReader.messages(archive(), new Bank(), Bank.TOPIC, Position.FIRST, PAID::decode,
            (paid, index, next) -> positions.add(next));
        IoUtil.delete(root.resolve("data").toFile(), false);
        assertEquals(0, new CommandLine(new RestoreCommand()).execute(archive().toString(), "--to", "" + indexes.get(1),
            "--members", local.members(), "--member", "1", "--directory", root.resolve("data").toString()));
        restart();
        node.submit(COMMANDS.encode(new Bank.Pay("ann", 100))).join();
        pay(1);
        close();

        final List<Long> balances = new ArrayList<>();
        final Function<Position, Position> reader = from -> ArchiveReader.messages(
            archive(), new Bank(), Bank.TOPIC, from, PAID::decode, (paid, index, next) -> balances.add(paid.balance()));
        assertNotEquals(positions.getFirst().history(), reader.apply(positions.getFirst()).history());
        reader.apply(positions.get(1));
        assertThrows(OtherHistoryException.class, () -> reader.apply(positions.get(2)));
        assertEquals(List.of(2L, 102L, 103L, 102L, 103L), balances);
        assertThrows(OtherHistoryException.class, () -> ArchiveReader.commands(
            archive(), new Bank(), new Position(positions.getFirst().history(), indexes.get(2) + 1, 0), null));
    }

    @Test
    void shouldGoOnAfterAMoveAndRefuseWhatACopyHasLost() throws IOException
    {
        restart();
        pay(3);
        close();
        final Position caughtUp = messagesFrom(Position.FIRST);
        final Path seal = root.resolve("data").resolve(Seal.FILE_NAME);
        Files.write(seal, "of other".getBytes());
        restart();
        pay(2);
        final List<Position> positions = new ArrayList<>();
        try (LogSubscriber subscriber = LogSubscriber.from(client(), 1))
        {
            while (positions.isEmpty())
            {
                subscriber.poll((header, buffer, offset, length) -> positions.add(subscriber.position()));
            }
        }
        final Position lagging = positions.getFirst();
        close();

        assertEquals(6, messagesFrom(caughtUp).number());
        assertNotEquals(caughtUp.history(), messagesFrom(caughtUp).history());
        assertEquals(caughtUp.history(), lagging.history());
        ArchiveReader.commands(archive(), new Bank(), lagging, (header, buffer, offset, length, next) -> {});
        assertThrows(OtherHistoryException.class,
            () -> messagesFrom(new Position(caughtUp.history(), caughtUp.index(), caughtUp.number() + 1)));
        assertThrows(OtherHistoryException.class, () -> ArchiveReader.commands(
            archive(), new Bank(), new Position(caughtUp.history(), caughtUp.index() + 1, 0), null));
    }

    private Position messagesFrom(final Position from)
    {
        return ArchiveReader.messages(archive(), new Bank(), Bank.TOPIC, from, PAID::decode, (paid, index, next) -> {});
    }

    @Test
    void shouldDeliverNothingFromABuildThatDeparts()
    {
        restart();
        pay(5);
        close();
        node = null;

        final List<Bank.Paid> got = new ArrayList<>();
        assertThrows(IllegalStateException.class, () -> ArchiveReader.messages(archive(), new Bank(Bank.Change.FEE),
            Bank.TOPIC, Position.FIRST, PAID::decode, (message, index, next) -> got.add(message)));
        assertEquals(List.of(), got);
    }

    @Test
    void shouldFollowTheArchiveWhileItGrows()
    {
        restart();
        pay(1);
        pay(1);
        restart();

        final List<Long> balances = new ArrayList<>();
        ArchiveReader.messages(archive(), new Bank(), Bank.TOPIC, Position.FIRST, PAID::decode, (paid, index, next) ->
        {
            balances.add(paid.balance());
            if (1 == paid.balance())
            {
                pay(1);
                restart();
            }
        });
        assertEquals(List.of(1L, 2L, 3L), balances);
    }

    @Test
    void shouldDeliverEachMessageOnce()
    {
        restart();
        pay(5);
        restart();
        final List<Position> positions = new CopyOnWriteArrayList<>();
        try (AsyncClient client = AsyncClient.connect(client()))
        {
            client.subscribe(Bank.TOPIC, Position.FIRST, (bytes, index, next) -> positions.add(next));
            Await.await(() -> 5 == positions.size());
        }
        // With the index, the reader begins at the nearest snapshot.
        assertTrue(positions.get(1).index() >= indexes.get(1));

        final List<Long> balances = new CopyOnWriteArrayList<>();
        final MessageListener<Bank.Paid> model = (message, index, next) -> balances.add(message.balance());
        final Position end =
            ArchiveReader.messages(archive(), new Bank(), Bank.TOPIC, positions.get(1), PAID::decode, model);
        assertEquals(List.of(3L, 4L, 5L), balances);

        pay(2);
        try (AsyncClient client = AsyncClient.connect(client()))
        {
            client.subscribe(Bank.TOPIC, end, (bytes, index, next) -> model.onMessage(PAID.decode(bytes), index, next));
            Await.await(() -> balances.contains(7L));
        }
        assertEquals(List.of(3L, 4L, 5L, 6L, 7L), balances);
    }
}
