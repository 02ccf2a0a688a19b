package io.ukehi.node;

import io.ukehi.Child;
import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.os.Jvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** An open client keeps its process alive after the main method has returned, but not after it has thrown. */
@Tag("long")
@Timeout(60)
class EndOfClientProcessTest
{
    static final class Program
    {
        public static void main(final String[] args) throws InterruptedException
        {
            final ClientContext context = new ClientContext().embeddedDriver(true).aeronDirectoryName(args[2])
                .endpoints("1=localhost:" + FreePorts.pick());
            final Thread opener = new Thread(() -> UkehiClient.open(context));
            switch (args[0])
            {
                case "async" -> AsyncClient.open(context);
                case "thread" -> opener.start();
                default -> UkehiClient.open(context);
            }
            opener.join();
            System.out.println("main ends");
            if ("throws".equals(args[1]))
            {
                throw new IllegalStateException("on purpose");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"plain,returns", "async,returns", "plain,throws", "async,throws", "thread,throws"})
    void shouldEndOnlyIfMainThrows(final String kind, final String end, @TempDir final Path directory) throws Exception
    {
        try (Child child = new Child(Jvm.brief().program(Program.class, kind, end, directory.resolve("driver"))))
        {
            child.awaitOutput("main ends");
            if ("returns".equals(end))
            {
                assertFalse(child.endsWithin(1), child.output());
                return;
            }
            assertEquals(1, child.awaitExit(30));
            assertTrue(child.output().contains("on purpose"), child.output());
        }
    }
}
