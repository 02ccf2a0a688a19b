package io.ukehi.internal.cli;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.LocalMembers;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.node.UkehiNode;
import io.ukehi.once.RequestKey;
import io.ukehi.typed.Codecs;
import io.ukehi.typed.Context;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedClient;
import io.ukehi.typed.TypedMachine;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Each client's refusal, and the status, name the member and the resource that set a limit. */
class LimitCausesTest
{
    private static final int CAPACITY = 20_000;

    @TempDir
    private Path directory;
    private final LocalMembers local = new LocalMembers(1);

    /** A command is the length of a row to store, or 0 to set two timers. */
    private static final class Greedy extends TypedMachine<Integer, Long, Long>
    {
        private final Table<Long, byte[]> rows = table(1, Long.class, byte[].class);

        Greedy()
        {
            super(Codecs.of(Integer.class, Long.class, Long.class), CAPACITY);
        }

        @Override
        protected Long apply(final Integer length, final Context context)
        {
            rows.put(0L, new byte[length]);
            for (long id = 1; 0 == length && id <= 2; id++)
            {
                context.schedule(id, Duration.ofHours(1));
            }
            return 0L;
        }
    }

    /** A member that has just begun to lead tells its clients the causes a moment later. */
    private static void awaitRefusal(final Executable call, final String cause)
    {
        Await.await(() -> assertThrows(RuntimeException.class, call).getMessage().contains("set by " + cause));
    }

    @Test
    void shouldNameTheCauseOfAFullStore()
    {
        try (UkehiNode node = LocalMembers.lead(
            local.context(1, directory).httpEndpoint("localhost").stateMachine(new KvStateMachine(CAPACITY)));
            UkehiClient client =
            UkehiClient.connect(new ClientContext().endpoints(local.endpoints()).embeddedDriver(true)))
        {
            final KvClient store = new KvClient(client);
            store.put("first", "v".repeat(CAPACITY / 10 * 9));

            awaitRefusal(() -> store.put("second", "v".repeat(CAPACITY)), "the memory of member 1");
            final String said = Tool.run(0, "status", "-e", local.endpoints());
            assertTrue(said.contains("pending timers (the heap of member 1)"), said);
            assertTrue(said.contains("of state. The limit is set by the memory of member 1. To raise it, "), said);
            assertNull(node.failure());
        }
    }

    @Test
    void shouldNameTheCausesOfTheLimitsOfRowsTimersAndKeys()
    {
        final Greedy machine = new Greedy();
        try (UkehiNode node =
            LocalMembers.lead(local.context(1, directory).stateMachine(machine).timerLimit(1).keysLimit(64)))
        {
            final TypedClient<Integer, Long, Long> client = new TypedClient<>(node.client(), machine.codecs());
            client.submit(RequestKey.of("first"), 1).join();

            awaitRefusal(() -> client.submit(2 * CAPACITY).join(), "the memory of member 1");
            awaitRefusal(() -> client.submit(0).join(), "the ukehi.timer.limit of member 1");
            awaitRefusal(() -> client.submit(RequestKey.of("second"), 1).join(), "the ukehi.keys.limit of member 1");
        }
    }
}
