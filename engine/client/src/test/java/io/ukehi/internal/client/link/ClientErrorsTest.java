package io.ukehi.internal.client.link;

import io.ukehi.Child;
import io.ukehi.internal.os.Jvm;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ClientErrorsTest
{
    @Test
    void shouldLogAnErrorWithItsStackTrace()
    {
        final List<LogRecord> records = new ArrayList<>();
        final Logger logger = Logger.getLogger("io.ukehi.client");
        final Level level = logger.getLevel();
        logger.setLevel(Level.ALL);
        logger.setFilter(record -> !records.add(record));
        final Throwable error = new IllegalStateException("a listener has failed");
        try
        {
            ClientErrors.log(error);
        }
        finally
        {
            logger.setFilter(null);
            logger.setLevel(level);
        }

        assertEquals(List.of(error), records.stream().map(LogRecord::getThrown).toList());
    }

    @Test
    void shouldPrintAnErrorWhileTheJvmEnds() throws Exception
    {
        final String said = Child.run(0, Jvm.with().program(Ending.class));

        assertTrue(said.contains("a late error"), said);
    }

    static final class Ending
    {
        public static void main(final String[] args)
        {
            final LogManager logging = LogManager.getLogManager();
            Runtime.getRuntime().addShutdownHook(new Thread(() ->
            {
                // As the JDK's own hook does, which may run first.
                logging.reset();
                ClientErrors.log(new IllegalStateException("a late error"));
            }));
        }
    }
}
