package io.ukehi.internal.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.driver.MediaDriver;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;

/** A frontend to clients, opened for each test, on a media driver that the tests of a class share. */
abstract class FrontendTest
{
    static final UnsafeBuffer NONE = new UnsafeBuffer(new byte[0]);
    static MediaDriver driver;

    ClientFrontendHarness harness;

    @BeforeAll
    static void launch()
    {
        driver = ClientFrontendHarness.launchDriver();
    }

    @AfterAll
    static void stop()
    {
        driver.close();
    }

    @BeforeEach
    void open()
    {
        harness = new ClientFrontendHarness(driver);
    }

    @AfterEach
    void close()
    {
        harness.close();
    }

    static byte[] bytes(final int length)
    {
        final byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    final boolean reply(final ClientProbe probe, final long correlationId, final byte[] answer)
    {
        return harness.handler.commit(probe.clientId, correlationId, correlationId * 10, correlationId * 100, answer);
    }

    final void shouldHear(final ClientProbe probe, final String... lines)
    {
        harness.await(() -> probe.heard.size() >= lines.length);
        assertEquals(List.of(lines), probe.heard);
        probe.heard.clear();
    }
}
