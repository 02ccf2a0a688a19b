package io.ukehi.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.fail;

import io.ukehi.Await;
import io.ukehi.client.AsyncSubscription;
import io.ukehi.node.NodeCounters;
import io.ukehi.push.MessageListener;
import io.ukehi.push.MessagesMissedException;
import io.ukehi.push.Position;
import io.ukehi.typed.Codecs;
import io.ukehi.typed.Context;
import io.ukehi.typed.MessageType;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedClient;
import io.ukehi.typed.TypedMachine;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The manual's read models catch up after the member has dropped messages. */
@Tag("long")
class ReadModelSamplesTest extends SampleCluster
{
    private static final int RETENTION = 1024 * 1024;
    private static final int COUNT = 40;
    private static final String PADDING = "x".repeat(2 * RETENTION / COUNT);

    record Order(long id, String status) {}
    record Page(long after) {}
    record Orders(List<Order> rows) {}
    /** The page's record lacks the note, and its reader skips it. */
    record Sale(long id, long amount, String note) {}

    private static final class Office extends TypedMachine<Order, Page, Orders>
    {
        private final Table<Long, Order> orders = table(1, Long.class, Order.class);
        private final MessageType<Order> changes = messages(1, Order.class);

        @Override
        protected Orders apply(final Order order, final Context context)
        {
            orders.put(order.id(), order);
            context.publish(1, changes, order);
            return new Orders(List.of());
        }

        @Override
        protected Orders query(final Page page)
        {
            return new Orders(
                orders.ascending().above(page.after()).stream().limit(3).map(row -> row.value()).toList());
        }
    }

    private static final class Till extends TypedMachine<Long, Long, Long>
    {
        private final MessageType<Sale> sales = messages(1, Sale.class);

        @Override
        protected Long apply(final Long id, final Context context)
        {
            context.publish(1, sales, new Sale(id, 100, PADDING));
            return id;
        }
    }

    private void checkIsDropped(final Position position)
    {
        assertInstanceOf(MessagesMissedException.class, node.client()
            .subscribe(1, position, (message, index, next) -> fail("the member still has the message"))
            .ended().handle((end, failure) -> failure.getCause()).join());
    }

    private static Position closeAfter(final long number, final AsyncSubscription subscription)
    {
        Await.await(() -> subscription.nextNumber() > number || subscription.ended().isDone());
        subscription.close();
        return subscription.ended().join();
    }

    @Test
    void shouldReadAllOrdersAgainAndThenResumeAtItsPosition()
    {
        final Office machine = new Office();
        start(member(machine).pushRetention(RETENTION));
        final TypedClient<Order, Page, Orders> office = new TypedClient<>(node.client(), machine.codecs());
        LongStream.rangeClosed(1, COUNT).forEach(id -> office.submit(new Order(id, PADDING)).join());
        checkIsDropped(Position.FIRST);
        final Sample sample = Sample.of("read-models.md", "class Sales", directory);
        final Object sales = sample.create("Sales",
            new TypedClient<>(node.client(), Codecs.of(Order.class, sample.type("Page"), sample.type("Orders"))));
        final Map<Long, Object> copy = Sample.field(sales, "orders");

        final Position stored = closeAfter(COUNT, Sample.callOn(sales, "follow", Position.FIRST));
        assertEquals(COUNT, copy.size());

        office.submit(new Order(1, "shipped")).join();
        closeAfter(COUNT + 1, Sample.callOn(sales, "follow", stored));
        assertEquals("shipped", Sample.field(copy.get(1L), "status"));
    }

    private TypedClient<Long, Long, Long> startTill(final Path archive)
    {
        final Till machine = new Till();
        start(member(machine).pushRetention(RETENTION).archiveDirectoryName(archive.toString()));
        return new TypedClient<>(node.client(), machine.codecs());
    }

    @Test
    void shouldGetEachSaleOnceFromTheArchiveAndThenFromTheMember()
    {
        final Path archive = directory.resolve("archive");
        final TypedClient<Long, Long, Long> before = startTill(archive);
        before.submit(1L).join();
        final Position stored = closeAfter(1, node.client().subscribe(1, Position.FIRST, (sale, index, next) -> {}));
        final long lastIndex =
            LongStream.rangeClosed(2, COUNT).map(id -> before.submit(id).join().index()).max().orElseThrow();
        // The reader delivers what a state hash check has confirmed, and the result of a check follows it in the log.
        Await.await(() -> node.counter(NodeCounters.Kind.CHECKED_INDEX) > lastIndex);
        final long checkedIndex = node.counter(NodeCounters.Kind.CHECKED_INDEX);
        Await.await(() -> node.counter(NodeCounters.Kind.APPLIED_INDEX) > checkedIndex);
        checkIsDropped(stored);
        // A member that stops archives all its entries.
        stop();
        final TypedClient<Long, Long, Long> office = startTill(archive);
        final List<Long> ids = new CopyOnWriteArrayList<>();
        final MessageListener<Object> model = (sale, index, next) -> ids.add(Sample.field(sale, "id"));

        final AsyncSubscription subscription = Sample.of("read-models.md", "class Resume", directory)
            .withLiteral("/mnt/archive", archive).call("Resume", "follow", office, new Till(), stored, model);
        office.submit(COUNT + 1L).join();
        closeAfter(COUNT + 1, subscription);

        assertEquals(LongStream.rangeClosed(2, COUNT + 1).boxed().toList(), ids);
    }
}
