package io.ukehi.benchmarks.survey;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The steps that no program for a row's job could leave out. None of them parses, indexes or keeps a session. */
record Floor(List<Floor.Step> steps)
{
    enum Step
    {
        JVM("starts a JVM that runs no program"),
        IN("sends the bytes to the leader over TCP on loopback, and waits for an answer"),
        COMMIT("passes them to two followers; all three sum, write and fsync; waits for the leader and one follower"),
        CONFIRM("makes one round trip from the leader to a follower, for all reads in flight"),
        OUT("gets the bytes from the leader over TCP on loopback"),
        READ("reads them from a member's files, which are in the page cache"),
        COPY("copies them from those files to a new one, with one fsync");

        final String meaning;

        Step(final String meaning)
        {
            this.meaning = meaning;
        }

        @Override
        public String toString()
        {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static Floor of(final Step... steps)
    {
        return new Floor(List.of(steps));
    }

    boolean has(final Step step)
    {
        return steps.contains(step);
    }

    @Override
    public String toString()
    {
        return steps.stream().map(Step::toString).collect(Collectors.joining("+"));
    }
}
