package io.ukehi.client;

import java.util.List;

/** Thrown by {@link ClientContext#conclude()} if settings are invalid. The message has a line for each of them. */
public final class ClientConfigurationException extends UkehiClientException
{
    private static final long serialVersionUID = 1L;

    private final List<String> problems;

    ClientConfigurationException(final List<String> problems)
    {
        super(message(problems));
        this.problems = List.copyOf(problems);
    }

    /** Returns a sentence for each wrong setting: its name, its value, and what is allowed. */
    public List<String> problems()
    {
        return problems;
    }

    private static String message(final List<String> problems)
    {
        return problems.size() + (1 == problems.size() ? " setting is" : " settings are") + " wrong:\n  " +
            String.join("\n  ", problems);
    }
}
