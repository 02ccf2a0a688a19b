package io.ukehi.typed;

import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.client.KeyBarredException;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import io.ukehi.once.RequestKey;
import io.ukehi.records.Since;
import io.ukehi.table.RefusedException.Reason;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A client whose records differ from those of the cluster: it has a newer command, and an older reply. */
class TypedClientTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    record Add(long amount)
    {
    }

    record NewAdd(long amount, @Since(2) String note)
    {
    }

    record Sum(long sum, @Since(1) String remark)
    {
    }

    record OldSum(long sum)
    {
    }

    private static final class Counter extends TypedMachine<Add, String, Sum>
    {
        private final Table<String, Long> sums = table(1, String.class, Long.class);

        @Override
        protected Sum apply(final Add add, final Context context)
        {
            sums.put("", query("").sum() + add.amount());
            if (add.amount() < 0)
            {
                throw new Refused("negative");
            }
            return query("");
        }

        @Override
        protected Sum query(final String name)
        {
            return new Sum(sums.get(name).orElse(0L), "new");
        }
    }

    private static <T extends Throwable> T failure(final Class<T> type, final CompletableFuture<?> future)
    {
        return type.cast(future.handle((value, ex) -> ex).join());
    }

    @Tag("long")
    @Test
    void shouldSendRecordsWithKeysAndNumbers(@TempDir final Path directory)
    {
        final int[] ports = FreePorts.pick(2);
        final Codecs<NewAdd, String, OldSum> codecs = Codecs.of(NewAdd.class, String.class, OldSum.class);
        try (UkehiNode node = UkehiNode.launch(new NodeContext().memberId(1).dataDirectory(directory)
            .members("1=localhost:" + ports[0] + ":" + ports[1]).stateMachine(new Counter()));
            AsyncClient named = AsyncClient.open(new ClientContext().endpoints("1=localhost:" + ports[1]).sender("a")))
        {
            final TypedClient<NewAdd, String, OldSum> client = new TypedClient<>(node.client(), codecs);
            final NewAdd one = new NewAdd(1, "");
            assertEquals(new OldSum(1), client.submit(one, TIMEOUT).join().value());
            assertEquals("negative", failure(Refused.class, client.submit(new NewAdd(-1, ""))).getMessage());
            assertEquals(Reason.MALFORMED, failure(Refused.class, client.submit(new NewAdd(1, "lost?"))).reason());
            assertThrows(IllegalArgumentException.class, () -> client.submit(new NewAdd(1, null)));

            final RequestKey key = RequestKey.of("key");
            final TypedReply<OldSum> first = client.submit(key, one).join();
            assertFalse(first.isRepeated());
            assertEquals(
                new TypedReply<>(first.index(), first.fencingToken(), new OldSum(2), true),
                client.submit(key, one, TIMEOUT).join());
            assertEquals(
                new TypedSettlement.Applied<>(first.index(), first.fencingToken(), new OldSum(2)),
                client.settle(key, Instant.now(), TIMEOUT).join());
            assertEquals(new TypedSettlement.NeverApplied<>(), client.settle(RequestKey.of("other")).join());
            assertEquals(
                KeyBarredException.class,
                failure(Throwable.class, client.submit(RequestKey.of("other"), one)).getClass());

            assertEquals(new OldSum(3), new TypedClient<>(named, codecs).submit(17, one).join().value());
            assertEquals(17, named.sender().join().lastApplied());
            assertEquals(new OldSum(3), client.query("").join().value());
        }
    }

    @Test
    void shouldCancelTheCallWhenItsTypedFutureIsCancelled()
    {
        final CompletableFuture<Long> call = new CompletableFuture<>();
        ConvertedCall.of(call, Object::toString).cancel(false);
        assertTrue(call.isCancelled());
    }

    /** A callback that repeats the command must not run while the first one can still be sent. */
    @Test
    void shouldCancelTheCallBeforeTheCallbacksWhenItsTypedFutureTimesOut()
    {
        final CompletableFuture<Long> call = new CompletableFuture<>();
        final CompletableFuture<String> typed = ConvertedCall.of(call, Object::toString);
        final CompletableFuture<Boolean> wasCancelled = typed.handle((value, failure) -> call.isCancelled());
        typed.orTimeout(1, TimeUnit.MILLISECONDS);
        assertTrue(wasCancelled.join());
        assertEquals(TimeoutException.class, failure(Throwable.class, typed).getClass());
    }
}
