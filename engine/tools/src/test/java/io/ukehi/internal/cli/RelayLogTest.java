package io.ukehi.internal.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.Await;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RelayLogTest
{
    @Test
    void shouldKeepTheNewestEventsWhileTheOutputStandsStill()
    {
        final CompletableFuture<Void> room = new CompletableFuture<>();
        final List<String> lines = new CopyOnWriteArrayList<>();
        final Consumer<String> pipe = line ->
        {
            room.join();
            lines.add(line);
        };
        try (RelayLog log = new RelayLog(pipe))
        {
            IntStream.rangeClosed(1, 1000).forEach(number -> log.accept("event " + number));
            room.complete(null);
            Await.await(() -> lines.contains("ukehi relay: event 1000"));
        }
        assertEquals(1 + RelayLog.CAPACITY, lines.size());
    }
}
