package io.ukehi.typed;

import io.ukehi.Await;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import io.ukehi.table.RefusedException.Reason;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A bug puts null where it has no encoding. No reply may name the component, so the member does. */
class NullInRowTest
{
    record Id(String shop, int number)
    {
    }

    record Order(long customer, Integer carrierId)
    {
    }

    record Sent(String address)
    {
    }

    record Answer(String words)
    {
    }

    private static final class Orders extends TypedMachine<String, String, Answer>
    {
        private final Table<Id, Order> orders = table(1, Id.class, Order.class);
        private final MessageType<Sent> sent = messages(1, Sent.class);

        /** The command names the component that gets null. */
        @Override
        protected Answer apply(final String missing, final Context context)
        {
            orders.put(
                new Id("shop".equals(missing) ? null : "a", 1), new Order(1, "carrierId".equals(missing) ? null : 1));
            context.publish(1, sent, new Sent("address".equals(missing) ? null : "a"));
            return new Answer("words".equals(missing) ? null : "a");
        }
    }

    @Test
    @Tag("long")
    void shouldReportEachComponentOnceWithTheLineThatHasWrittenIt(@TempDir final Path directory)
    {
        final int[] ports = FreePorts.pick(2);
        final List<Throwable> errors = new CopyOnWriteArrayList<>();
        final List<String> components = List.of("shop", "carrierId", "address", "words");
        final Orders machine = new Orders();
        try (UkehiNode node = UkehiNode.launch(new NodeContext().memberId(1).dataDirectory(directory)
            .members("1=localhost:" + ports[0] + ":" + ports[1]).stateMachine(machine).errorHandler(errors::add)))
        {
            final TypedClient<String, String, Answer> client = new TypedClient<>(node.client(), machine.codecs());
            for (final String component : components)
            {
                for (int i = 0; i < 2; i++)
                {
                    final Refused refusal = (Refused)client.submit(component).handle((reply, ex) -> ex).join();
                    assertEquals(Reason.NOT_ENCODABLE, refusal.reason());
                    assertFalse(refusal.getMessage().contains(component), refusal::getMessage);
                }
            }
            Await.await(() -> errors.size() >= components.size());
        }
        assertEquals(components.size(), errors.size(), errors::toString);
        for (int i = 0; i < components.size(); i++)
        {
            assertTrue(errors.get(i).getMessage().contains("." + components.get(i)), errors.get(i)::getMessage);
        }
        assertTrue(Stream.of(errors.get(1).getStackTrace())
            .anyMatch(frame -> Orders.class.getName().equals(frame.getClassName())));
    }

    @Test
    void shouldGiveATestTheComponentInTheRefusalAndNoReport()
    {
        final TypedTester<String, String, Answer> tester = TypedTester.of(Orders::new, 0);
        assertTrue(assertThrows(Refused.class, () -> tester.apply("carrierId")).getMessage().contains("carrierId"));
        assertEquals(List.of(), tester.reports());
    }
}
