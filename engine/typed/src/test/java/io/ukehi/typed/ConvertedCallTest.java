package io.ukehi.typed;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertThrows;

class ConvertedCallTest
{
    static Stream<Consumer<CompletableFuture<String>>> ends()
    {
        return Stream.of(
            future -> future.cancel(true),
            future -> future.complete(""),
            future -> future.completeExceptionally(new IllegalStateException()),
            future -> future.completeAsync(() -> ""),
            future -> future.completeAsync(() -> "", Runnable::run),
            future -> future.orTimeout(1, TimeUnit.NANOSECONDS),
            future -> future.completeOnTimeout("", 1, TimeUnit.NANOSECONDS),
            future -> future.obtrudeValue(""),
            future -> future.obtrudeException(new IllegalStateException()));
    }

    @ParameterizedTest
    @MethodSource("ends")
    void shouldCancelTheCallWhenTheProgramEndsTheFutureInAnyWay(final Consumer<CompletableFuture<String>> end)
    {
        final CompletableFuture<Integer> call = new CompletableFuture<>();
        end.accept(ConvertedCall.of(call, Object::toString));
        assertThrows(CancellationException.class, () -> call.get(10, TimeUnit.SECONDS));
    }
}
