package io.ukehi.benchmarks.cluster;

/**
 * The clients of one side of a {@link Comparison}.
 *
 * @param clients   in all. If there are several, each has at most one command in flight.
 * @param processes over which they are spread.
 */
record Callers(int clients, int processes)
{
    static final int MAX_CLIENTS = 500;

    /** One process's part of a number of clients, commands, or commands a second. */
    int shareOf(final int total, final int process)
    {
        return (total + processes - 1 - process) / processes;
    }
}
