package io.ukehi.internal.cli;

import io.ukehi.Child;
import io.ukehi.internal.cli.common.StopSignal;
import io.ukehi.internal.os.Jvm;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StopSignalTest
{
    private static final int EXIT_CODE = 7;

    /** The limit is far longer than the test, so only closing the signal lets this program end. */
    static final class Program
    {
        public static void main(final String[] args) throws InterruptedException
        {
            final long limitMs = TimeUnit.HOURS.toMillis(1);
            try (StopSignal stop = new StopSignal(limitMs))
            {
                // This runs the shutdown hooks, as SIGTERM does.
                new Thread(() -> System.exit(EXIT_CODE)).start();
                stop.await(limitMs);
            }
            // A command ends with this call, which never returns while the hooks run.
            System.exit(EXIT_CODE);
        }
    }

    @Test
    void shouldLetTheProcessEndWhenItIsClosed() throws Exception
    {
        Child.run(EXIT_CODE, Jvm.brief().program(Program.class));
    }
}
