package io.ukehi.typed;

import io.ukehi.Await;
import io.ukehi.client.AsyncClient;
import io.ukehi.client.AsyncSubscription;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClientException;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import io.ukehi.push.MessageListener;
import io.ukehi.push.OtherHistoryException;
import io.ukehi.push.Position;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The subscriptions of a {@link TypedClient} and of the {@link AsyncClient} below it. */
@Timeout(60)
class TypedMessagesTest
{
    private static final long TOPIC = 1;
    private static final int RETENTION = 1024 * 1024;

    record Note(int number, String text)
    {
    }

    /** Publishes each command, and sends it back to its session. */
    private static final class Board extends TypedMachine<Note, String, Integer>
    {
        private final MessageType<Note> notes = messages(1, Note.class);

        @Override
        protected Integer apply(final Note note, final Context context)
        {
            context.publish(TOPIC, notes, note);
            context.push(context.sessionId(), notes, new Note(note.number(), ""));
            return note.number();
        }

        @Override
        protected Integer query(final String text)
        {
            return text.length();
        }
    }

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final List<Integer> received = new CopyOnWriteArrayList<>();
    private UkehiNode node;
    private AsyncClient bytes;
    private TypedClient<Note, String, Integer> client;

    @BeforeEach
    void start(@TempDir final Path directory)
    {
        node = UkehiNode.launch(new NodeContext().memberId(1).dataDirectory(directory).pushRetention(RETENTION)
            .members(NodeContext.membersOnFreePorts(1)).stateMachine(new Board()));
        bytes = node.client(new ClientContext().errorHandler(errors::add));
        client = new TypedClient<>(bytes, Codecs.of(Note.class, String.class, Integer.class));
    }

    @AfterEach
    void close()
    {
        node.close();
    }

    private long post(final int number)
    {
        return client.submit(new Note(number, "")).join().index();
    }

    private AsyncSubscription follow(final Position from)
    {
        return client.subscribe(TOPIC, from, Note.class, (note, index, next) -> received.add(note.number()));
    }

    private static Throwable failureOf(final AsyncSubscription subscription)
    {
        return subscription.ended().handle((position, failure) -> failure.getCause()).join();
    }

    @Test
    void shouldResumeAtAPositionOrAfterAReplyAndEndWithTheClient()
    {
        post(1);
        final AsyncSubscription first = follow(Position.ofIndex(post(2) + 1));
        post(3);
        Await.await(() -> !received.isEmpty());
        first.close();
        final Position stored = Position.parse(first.ended().join().toString());
        post(4);
        final AsyncSubscription second = follow(stored);
        Await.await(() -> received.size() > 1);
        bytes.close();

        assertEquals(5, second.ended().join().number());
        assertEquals(List.of(3, 4), received);
        assertThrows(UkehiClientException.class, () -> follow(stored));
    }

    @Test
    void shouldReceiveTheMessagesOfItsSessionInAListenerThatWaitsForCalls()
    {
        client.receive(Note.class, (note, index, next) ->
            received.add(client.query("x".repeat(note.number())).join().value()));
        IntStream.rangeClosed(1, 3).forEach(this::post);
        Await.await(() -> received.size() >= 3);
        assertEquals(List.of(1, 2, 3), received);
    }

    @Test
    void shouldEndBeforeAMessageAtWhichTheListenerThrows()
    {
        IntStream.rangeClosed(1, 3).forEach(this::post);
        final AsyncSubscription failing = client.subscribe(
            TOPIC, Position.FIRST, Note.class, (note, index, next) -> received.add(2 / (2 - note.number()) - 1));
        assertInstanceOf(ArithmeticException.class, failureOf(failing));
        follow(failing.position());
        Await.await(() -> received.size() >= 3 && !errors.isEmpty());
        assertEquals(List.of(1, 2, 3), received);
    }

    @Test
    void shouldRefuseAPositionOfAnotherCluster()
    {
        post(1);
        assertInstanceOf(OtherHistoryException.class, failureOf(follow(new Position(12345, 0, 1))));
        assertEquals(List.of(), received);
    }

    /** The members drop what the client has not asked for, which shows that the client has not hoarded it. */
    @Test
    @Tag("long")
    void shouldTakeNoMoreMessagesWhileTheListenerIsBehindAndGoOnWithOtherCalls()
    {
        final int count = 100;
        final CompletableFuture<Void> gate = new CompletableFuture<>();
        final AsyncSubscription slow = client.subscribe(TOPIC, Position.FIRST, Note.class, new MessageListener<Note>()
        {
            @Override
            public void onMessage(final Note note, final long index, final Position next)
            {
                gate.join();
                received.add(note.number());
            }

            @Override
            public void onMissed(final long fromNumber, final long toNumber)
            {
                IntStream.rangeClosed((int)fromNumber, (int)toNumber).forEach(number -> received.add(-number));
            }
        });
        IntStream.rangeClosed(1, count).forEach(number -> client.submit(new Note(number, "x".repeat(50_000))).join());
        gate.complete(null);
        Await.await(() -> slow.nextNumber() > count);

        assertEquals(IntStream.rangeClosed(1, count).boxed().toList(), received.stream().map(Math::abs).toList());
        assertTrue(received.stream().filter(number -> number < 0).count() >= count / 2, received::toString);
    }
}
