package io.ukehi.client;

import java.nio.charset.StandardCharsets;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Fake nodes, of which the second leads in term 5, and what a client needs to talk to them. */
abstract class FakeClusterTest
{
    final UnsafeBuffer buffer = new UnsafeBuffer("a command".getBytes(StandardCharsets.US_ASCII));
    final Ends ends = new Ends();
    FakeCluster cluster;

    @BeforeEach
    void launch()
    {
        cluster = new FakeCluster();
        cluster.lead(2, 5);
    }

    @AfterEach
    void close()
    {
        cluster.close();
    }

    long offer(final UkehiClient client)
    {
        return client.offer(buffer, 0, buffer.capacity());
    }
}
