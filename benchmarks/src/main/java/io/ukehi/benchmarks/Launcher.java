package io.ukehi.benchmarks;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The script {@code ukehi} of some release, which starts members with the JVM flags that users get. */
public record Launcher(Path script)
{
    /** The launcher names itself in this property. */
    public static final String PROPERTY = "io.ukehi.launcher";

    /** Runs it once, so that it builds and prepares its AOT cache as for a user, and not in a measurement. */
    public void prepare() throws IOException
    {
        if (0 != builder("--version").inheritIO().start().onExit().join().exitValue())
        {
            throw new IllegalStateException(script + " does not run: build that release first");
        }
    }

    /** A member that builds nothing, and gets none of this process's settings. */
    public ProcessBuilder node(final String... arguments)
    {
        return command("node", arguments);
    }

    /** As {@link #node}, for any command. */
    public ProcessBuilder command(final String name, final String... arguments)
    {
        final ProcessBuilder builder = builder(name);
        builder.command().addAll(List.of(arguments));
        builder.environment().put("UKEHI_NO_BUILD", "1");
        return builder;
    }

    private ProcessBuilder builder(final String command)
    {
        final ProcessBuilder builder = new ProcessBuilder(script.toString(), command);
        final Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("UKEHI_") && !"UKEHI_NO_BUILD".equals(name));
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        return builder;
    }
}
