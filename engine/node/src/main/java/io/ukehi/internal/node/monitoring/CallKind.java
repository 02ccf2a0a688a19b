package io.ukehi.internal.node.monitoring;

/** The kinds of calls in which the duty cycle runs the application's code, for the report of a slow one. */
enum CallKind
{
    COMMAND("the command", "make commands shorter"),
    TIMER("a timer", "make timers and the visitors of fills shorter"),
    EVENT("an event of a session, a term or a version", "make that callback shorter"),
    QUERY("a query", "read in pages, send long queries to a learner"),
    SNAPSHOT("a step of a snapshot", "freeze the state without copying it, write and load it in short steps"),
    DIGEST("the digest", "update the digest with each change instead of computing it"),
    BACKGROUND("the background work", "do less in each call"),
    OTHER("a callback", "do slow work on another thread");

    final String subject;
    private final String remedy;

    CallKind(final String subject, final String remedy)
    {
        this.subject = subject;
        this.remedy = remedy;
    }

    /** The kind of call that a frame of the engine makes; null for any other frame. */
    static CallKind madeBy(final StackTraceElement frame)
    {
        final String type = frame.getClassName();
        if (!type.startsWith("io.ukehi.internal."))
        {
            return null;
        }
        return switch (type.substring(type.lastIndexOf('.') + 1) + "." + frame.getMethodName())
        {
            case "AppliedState.applyCommand", "SpotChecks.onCommand" -> COMMAND;
            case "AppliedState.applyTimer", "AppliedState.applyDecision" -> TIMER;
            case "AppliedState.change" -> EVENT;
            case "AppliedState.ask" -> QUERY;
            case "CommandApplier.freeze", "CommandApplier.load", "CheckedTask.doWork", "StateLoad.onRecord",
                "StateLoad.complete" -> SNAPSHOT;
            case "AppliedState.digest" -> DIGEST;
            case "CommandApplier.doBackgroundWork" -> BACKGROUND;
            default -> null;
        };
    }

    /** Whether the call belongs to an entry of the log, so that every member makes it. */
    boolean isOfEntry()
    {
        return COMMAND == this || TIMER == this;
    }

    String advice()
    {
        return "A member that is busy for longer than an election timeout loses leadership: " + remedy +
            ", or raise ukehi.election.timeout.min";
    }
}
