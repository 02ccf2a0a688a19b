package io.ukehi.internal.statemachine;

import java.util.List;

/** The records of this build differ from those in which the state is stored. The build has not used that state. */
public final class MisreadStateException extends IllegalStateException
{
    private static final long serialVersionUID = 1L;

    MisreadStateException(final String source, final List<String> misreadings)
    {
        super("this build would misread the stored state, whose records " + source + " describes. " +
            String.join(". ", misreadings) + ". No data is lost: start the earlier build, or correct the records");
    }
}
