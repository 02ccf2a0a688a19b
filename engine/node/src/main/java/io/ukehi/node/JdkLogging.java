package io.ukehi.node;

import java.util.logging.ConsoleHandler;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Finds out whether a program has set up its logging, or has left it at the JDK's defaults.
 * <p>
 * A program with an error handler and without logging gets no events on its console. Up to 0.3.0 it decided alone what
 * it printed, and other programs may read that output.
 */
final class JdkLogging
{
    private JdkLogging()
    {
    }

    /** Whether nothing but the JDK's default handler would get the lines of a logger, and nobody has asked for them. */
    static boolean isAtDefaults(final String name)
    {
        // The first test also keeps a JVM without the module java.logging away from its classes.
        return "java.logging".equals(System.LoggerFinder.getLoggerFinder().getClass().getModule().getName()) &&
            null == System.getProperty("java.util.logging.config.file") &&
            null == System.getProperty("java.util.logging.config.class") &&
            isUntouched(Logger.getLogger(name));
    }

    private static boolean isUntouched(final Logger logger)
    {
        final Handler[] handlers = logger.getHandlers();
        return null == logger.getParent() ?
            Level.INFO.equals(logger.getLevel()) && 1 == handlers.length && handlers[0] instanceof ConsoleHandler :
            null == logger.getLevel() && 0 == handlers.length && isUntouched(logger.getParent());
    }
}
