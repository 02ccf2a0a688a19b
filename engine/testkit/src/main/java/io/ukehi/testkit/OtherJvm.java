package io.ukehi.testkit;

import io.ukehi.internal.os.Jvm;
import io.ukehi.internal.os.OwnDirectory;
import io.ukehi.statemachine.StateMachine;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Replays a history in new JVMs. Two instances in one JVM share what differs between the members of a cluster: the
 * order of {@code Set.of} and {@code Map.of}, the hash codes of enumerations, the locale and the time zone.
 */
final class OtherJvm
{
    private static final long TIMEOUT_MINUTES = 5;
    private static final String HISTORY = "history";
    private static final String DIFFERENCE = "difference";
    private static final List<List<String>> ENVIRONMENTS = List.of(
        List.of("-Duser.language=tr", "-Duser.country=TR", "-Duser.timezone=Pacific/Pago_Pago"),
        List.of("-Duser.language=en", "-Duser.country=US", "-Duser.timezone=Pacific/Kiritimati"));

    private OtherJvm()
    {
    }

    static void check(final History history, final Class<? extends StateMachine> type, final int count)
    {
        constructorOf(type);
        try
        {
            final Path directory = Files.createTempDirectory("ukehi-history");
            try
            {
                HistoryFile.write(history, directory.resolve(HISTORY));
                for (int run = 0; run < count; run++)
                {
                    fork(directory, type, run);
                }
            }
            finally
            {
                OwnDirectory.delete(directory);
            }
        }
        catch (final IOException | URISyntaxException ex)
        {
            throw new IllegalStateException("cannot start another JVM: " + ex, ex);
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the wait for another JVM was interrupted", ex);
        }
    }

    private static void fork(final Path directory, final Class<?> type, final int run)
        throws IOException, URISyntaxException, InterruptedException
    {
        // A class path can be too long for a command line.
        final Charset charset = Charset.forName(System.getProperty("native.encoding"));
        final Path options = Files.writeString(directory.resolve("options"),
            "-cp \"" + classPathOf(type).replace("\\", "\\\\").replace("\"", "\\\"") + "\"", charset);
        final List<String> command = new ArrayList<>(List.of(
            Jvm.JAVA, "@" + options,
            "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED", "-XX:TieredStopAtLevel=1"));
        // Without this option the JVM refuses classes that use preview features. It changes nothing for others.
        command.add("--enable-preview");
        command.addAll(ENVIRONMENTS.get(run % ENVIRONMENTS.size()));
        command.addAll(List.of(OtherJvm.class.getName(), directory.toString(), type.getName(), "" + run));
        final Path output = directory.resolve("output");
        final Process process =
            new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile()).start();
        try
        {
            if (!process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES))
            {
                throw new AssertionError("another JVM has not replayed the test in " + TIMEOUT_MINUTES + " minutes");
            }
        }
        finally
        {
            process.destroyForcibly();
        }
        if (Files.exists(directory.resolve(DIFFERENCE)))
        {
            throw new AssertionError("in another JVM, " + Files.readString(directory.resolve(DIFFERENCE)) +
                ". That JVM has used the constructor without parameters, and none of the test's system properties");
        }
        if (0 != process.exitValue())
        {
            throw new IllegalStateException("another JVM cannot run " + type.getName() + ", which must be on the " +
                "class path:\n" + new String(Files.readAllBytes(output), charset));
        }
    }

    private static String classPathOf(final Class<?> type) throws URISyntaxException
    {
        final List<String> parts = new ArrayList<>(
            List.of(System.getProperty("java.class.path", ""), System.getProperty("jdk.module.path", "")));
        for (ClassLoader loader = type.getClassLoader(); null != loader; loader = loader.getParent())
        {
            for (final URL url : loader instanceof final URLClassLoader listed ? listed.getURLs() : new URL[0])
            {
                parts.add("file".equals(url.getProtocol()) ? Path.of(url.toURI()).toString() : "");
            }
        }
        parts.removeIf(String::isEmpty);
        return String.join(File.pathSeparator, parts);
    }

    private static <M> Constructor<M> constructorOf(final Class<M> type)
    {
        try
        {
            return type.getDeclaredConstructor();
        }
        catch (final NoSuchMethodException ex)
        {
            throw new IllegalStateException("another JVM cannot create " + type.getName() + ": test a top-level or " +
                "static class with a constructor without parameters, such as a subclass that passes the arguments", ex);
        }
    }

    /** Takes the directory, the class of the state machine, and the number of the run. */
    public static void main(final String[] args) throws IOException, ClassNotFoundException
    {
        // A new JVM gives out the same sequence of identity hash codes at each start, so each run skips some.
        for (int i = Integer.parseInt(args[2]); i > 0; i--)
        {
            System.identityHashCode(new Object());
        }
        final Class<? extends StateMachine> type = Class.forName(args[1]).asSubclass(StateMachine.class);
        List<Throwable> differences;
        try
        {
            differences = HistoryFile.read(Path.of(args[0], HISTORY))
                .replay(() -> create(type), "the test", LagDrill::hex).otherReplies();
        }
        catch (final AssertionError difference)
        {
            differences = List.of(difference);
        }
        if (!differences.isEmpty())
        {
            Files.writeString(Path.of(args[0], DIFFERENCE), differences.getFirst().getMessage());
        }
        // The state machine may have started threads.
        System.exit(0);
    }

    private static StateMachine create(final Class<? extends StateMachine> type)
    {
        try
        {
            final Constructor<? extends StateMachine> constructor = constructorOf(type);
            constructor.setAccessible(true);
            return constructor.newInstance();
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new IllegalStateException("cannot create " + type.getName(), ex);
        }
    }
}
