package io.ukehi.client;

import java.util.List;

/** {@link ClientContext#conclude()} refuses settings. The message has a line for each wrong one. */
public final class ClientConfigurationException extends UkehiClientException
{
    private static final long serialVersionUID = 1L;

    private final List<String> problems;

    ClientConfigurationException(final List<String> problems)
    {
        super(message(problems));
        this.problems = List.copyOf(problems);
    }

    /** A sentence for each wrong setting: its name, its value, and what is allowed. */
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
