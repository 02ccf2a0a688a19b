package io.ukehi.benchmarks.cluster;

import io.ukehi.node.NodeContext;
import java.util.logging.Level;
import java.util.logging.Logger;

/** The nodes of a benchmark log each election and snapshot, which would bury its tables. */
public final class NodeLogs
{
    /** The JDK forgets the level of a logger that nobody holds. */
    private static final Logger LOGGER = Logger.getLogger(NodeContext.class.getPackageName());

    private NodeLogs()
    {
    }

    public static void showOnlyProblems()
    {
        LOGGER.setLevel(Level.WARNING);
    }
}
