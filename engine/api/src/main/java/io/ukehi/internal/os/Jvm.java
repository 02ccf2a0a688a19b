package io.ukehi.internal.os;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Builds the command line of another JVM of this JDK, by default with this class path and no flags. */
public final class Jvm
{
    public static final String JAVA = Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private final List<String> command = new ArrayList<>(List.of(JAVA));
    private String classPath = System.getProperty("java.class.path");

    /** A JVM with the flag that Agrona needs, and these. */
    public static Jvm with(final String... flags)
    {
        return new Jvm().flags("--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED").flags(flags);
    }

    /** As {@link #with}, for a program that ends before the second compiler has paid for itself. */
    public static Jvm brief(final String... flags)
    {
        return with("-XX:TieredStopAtLevel=1").flags(flags);
    }

    /** A JVM with the flags of this one. */
    public static Jvm likeThis()
    {
        return new Jvm().flags(ManagementFactory.getRuntimeMXBean().getInputArguments().toArray(String[]::new));
    }

    public Jvm flags(final String... flags)
    {
        command.addAll(List.of(flags));
        return this;
    }

    public Jvm classPath(final String path)
    {
        classPath = path;
        return this;
    }

    /**
     * A program that inherits none of Ukehi's settings from the environment.
     *
     * @param main      a class, its name, or the path of a source file.
     * @param arguments which are passed as their texts.
     */
    public ProcessBuilder program(final Object main, final Object... arguments)
    {
        final ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(command));
        builder.command().addAll(List.of("-cp", classPath, main instanceof Class<?> type ? type.getName() : "" + main));
        Stream.of(arguments).map(String::valueOf).forEach(builder.command()::add);
        builder.environment().keySet().removeIf(name -> name.startsWith("UKEHI_"));
        return builder;
    }

    /** Puts a command such as {@code strace} before a program. Returns the builder. */
    public static ProcessBuilder through(final List<String> wrapper, final ProcessBuilder program)
    {
        program.command().addAll(0, wrapper);
        return program;
    }
}
