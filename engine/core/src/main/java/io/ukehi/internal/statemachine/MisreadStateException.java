package io.ukehi.internal.statemachine;

import java.util.List;

/** The records of this build differ from those in which the state is stored. No client has read it since. */
public final class MisreadStateException extends IllegalStateException
{
    private static final long serialVersionUID = 1L;

    MisreadStateException(final String source, final List<String> misreadings, final long from, final long to)
    {
        super(describe(source, misreadings) + ". No data is lost: start the earlier build, or correct the records. " +
            "Only if this build has the records that wrote the state, start the member with ukehi.check.accept=" +
            from + "-" + to);
    }

    static String describe(final String source, final List<String> misreadings)
    {
        return "this build would misread the stored state, whose records " + source + " describes. " +
            String.join(". ", misreadings);
    }
}
