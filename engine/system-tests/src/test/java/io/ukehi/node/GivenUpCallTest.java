package io.ukehi.node;

import static io.ukehi.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.once.RequestKey;
import io.ukehi.typed.Context;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedClient;
import io.ukehi.typed.TypedMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A program ends its futures while the cluster has no leader. */
@Tag("long")
@Timeout(120)
class GivenUpCallTest
{
    private static final List<Consumer<CompletableFuture<?>>> WAYS = List.of(
        future -> future.cancel(true),
        future -> future.complete(null),
        future -> future.orTimeout(1, TimeUnit.MILLISECONDS),
        future -> future.completeOnTimeout(null, 1, TimeUnit.MILLISECONDS));

    private static final class Words extends TypedMachine<String, String, Long>
    {
        private final Table<String, Long> counts = table(1, String.class, Long.class);

        @Override
        protected Long apply(final String word, final Context context)
        {
            final long before = counts.get(word).orElse(0L);
            counts.put(word, before + 1);
            return before;
        }
    }

    @Test
    void shouldApplyNoCommandWhenItWasGivenUpBeforeItWasSent(@TempDir final Path directory) throws IOException
    {
        try (TestCluster cluster = new TestCluster(directory, 2).settings(node -> node.stateMachine(new Words()));
            AsyncClient named = AsyncClient.open(new ClientContext().endpoints(cluster.endpoints()).sender("a")))
        {
            final UkehiNode node = cluster.start(1);
            final Words words = new Words();
            final TypedClient<String, String, Long> typed = new TypedClient<>(node.client(), words.codecs());
            final TypedClient<String, String, Long> numbered = new TypedClient<>(named, words.codecs());
            for (final Consumer<CompletableFuture<?>> way : WAYS)
            {
                final List<CompletableFuture<?>> calls = List.of(
                    node.client().submit(words.codecs().commands().encode("raw")), typed.submit("plain"),
                    typed.submit(RequestKey.of("key"), "keyed"), numbered.submit(1, "numbered"),
                    typed.settle(RequestKey.of("other key")));
                calls.forEach(way);
                way.accept(typed.submit("copied").copy());
                await(() -> calls.stream().allMatch(CompletableFuture::isDone));
            }
            cluster.start(2);
            for (final String word : List.of("raw", "plain", "keyed"))
            {
                assertEquals(0, typed.submit(word).join().value(), word);
            }
            assertEquals(WAYS.size(), typed.submit("copied").join().value());
            assertEquals(0, typed.submit(RequestKey.of("other key"), "not barred").join().value());
            assertEquals(0, numbered.submit(1, "again").join().value());
        }
    }

    @Test
    void shouldProposeNoCommandOfTheNodeWhenItWasGivenUpBefore(@TempDir final Path directory) throws IOException
    {
        final Words words = new Words();
        final byte[] command = words.codecs().commands().encode("word");
        try (TestCluster cluster =
            new TestCluster(directory, 1).settings(node -> node.stateMachine(words).useAgentInvoker(true)))
        {
            final UkehiNode node = cluster.start(1);
            for (final Consumer<CompletableFuture<?>> way : WAYS)
            {
                final CompletableFuture<?> call = node.submit(command);
                way.accept(call);
                await(call::isDone);
            }
            node.submit(command).copy().complete(null);
            final TypedClient<String, String, Long> decoder = new TypedClient<>(node.client(), words.codecs());
            final CompletableFuture<CommandResult> last = node.submit(command);
            await(() -> node.invoke() >= 0 && last.isDone());
            assertEquals(1, decoder.decode(last.join().reply()), "only the command of the copied future");
        }
    }
}
