package io.ukehi.node;

import java.util.List;

/** Thrown by {@link NodeContext#conclude()} if settings are wrong. The message has a line for each wrong one. */
public final class ConfigurationException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    private final transient List<String> problems;

    ConfigurationException(final List<String> problems)
    {
        super(problems.size() + (1 == problems.size() ? " setting is" : " settings are") + " wrong:\n  " +
            String.join("\n  ", problems));
        this.problems = List.copyOf(problems);
    }

    /** A sentence for each wrong setting: its name, its value, and what is allowed. */
    public List<String> problems()
    {
        return problems;
    }
}
