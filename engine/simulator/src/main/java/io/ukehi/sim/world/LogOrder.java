package io.ukehi.sim.world;

import io.ukehi.check.History;
import io.ukehi.sim.Violation;
import java.util.stream.IntStream;

/**
 * Checks that the order of the log agrees with time: a command that began after an answer must follow that command in
 * the log.
 */
final class LogOrder
{
    private LogOrder()
    {
    }

    /** @throws Violation if a client was answered and a later command, or a later read, does not see what it did. */
    static void check(final History history)
    {
        final int[] answered = IntStream.range(0, history.size())
            .filter(op -> History.COMMITTED == history.outcome(op) && history.index(op) > 0)
            .boxed().sorted((a, b) -> Long.compare(history.end(a), history.end(b))).mapToInt(Integer::intValue)
            .toArray();
        int next = 0;
        int highest = 0;
        // Rows stand in the order in which they began.
        for (int op = 0; op < history.size(); op++)
        {
            while (next < answered.length && history.end(answered[next]) < history.begin(op))
            {
                highest = Math.max(highest, history.index(answered[next++]));
            }
            if (history.index(op) > 0 && history.index(op) < highest)
            {
                throw new Violation("what is asked after an answer comes after it in the log: " +
                    history.describe(op) + ", after an answer from index " + highest);
            }
        }
    }
}
