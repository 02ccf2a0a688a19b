package io.ukehi.internal.client.link;

import io.aeron.exceptions.TimeoutException;
import io.ukehi.internal.aeron.DeadLinks;
import io.ukehi.internal.events.ErrorPrinter;
import io.ukehi.internal.events.EventLine;
import io.ukehi.internal.os.ThisProcess;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AgentTerminationException;

import java.lang.System.Logger.Level;

/** What a client does with errors if the program has set no handler: it logs them, as a node does. */
public final class ClientErrors
{
    private static final String LOGGER = "io.ukehi.client";

    private ClientErrors()
    {
    }

    /** For errors of the program's callbacks and of the client's threads, which need their stack traces. */
    public static void log(final Throwable error)
    {
        write(Level.ERROR, EventLine.describe(error), error);
    }

    /** The message for a failure to open a client or a log subscriber on the calling thread. */
    public static String whyNotOpened(final Exception failure)
    {
        return Thread.currentThread().isInterrupted() ?
            "interrupted while opening the client; this call has changed nothing" :
            "no media driver to talk to: " + failure.getMessage() +
            ". Check the settings ukehi.client.embedded.driver and ukehi.client.aeron.dir";
    }

    private static void write(final Level level, final String text, final Throwable error)
    {
        if (ThisProcess.isEnding())
        {
            // The JDK's logging drops its handlers in a shutdown hook, and programs close their clients in another.
            System.err.println(EventLine.of(Level.ERROR == level ? EventLine.Level.ERROR : EventLine.Level.WARN, text));
            if (null != error)
            {
                error.printStackTrace();
            }
        }
        else
        {
            System.getLogger(LOGGER).log(level, EventLine.asOneEvent(text), error);
        }
    }

    /**
     * For errors of the network, which may repeat every second. Aeron's default handler ends the program when the
     * driver is gone; the client waits for the next one instead.
     */
    static ErrorHandler ofLink(final LinkSettings settings)
    {
        if (null != settings.errorHandler())
        {
            return settings.errorHandler();
        }
        return withoutEndOfDriver(
            new ErrorPrinter((text, error) -> write(Level.WARNING, text, null), System::nanoTime));
    }

    /** Passes on all errors but those that only tell that the media driver has stopped, and explains dead links. */
    public static ErrorHandler withoutEndOfDriver(final ErrorHandler next)
    {
        return error ->
        {
            if (!isEndOfDriver(error))
            {
                next.onError(DeadLinks.explain(error));
            }
        };
    }

    static boolean isEndOfDriver(final Throwable error)
    {
        return error instanceof TimeoutException || error instanceof AgentTerminationException;
    }
}
