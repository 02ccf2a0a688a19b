package io.ukehi.internal.client.link;

import io.ukehi.Await;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LoopbackStreamTest
{
    /** That is several terms, so the window must move. */
    @Test
    void shouldKeepReceivingWhatItSends()
    {
        final AtomicInteger rounds = new AtomicInteger();
        try (LoopbackStream stream = new LoopbackStream())
        {
            Await.await(() ->
            {
                for (int i = 0; i < 500; i++)
                {
                    rounds.addAndGet(stream.play() ? 1 : 0);
                }
                return rounds.get() > 3_000;
            });
        }
    }
}
