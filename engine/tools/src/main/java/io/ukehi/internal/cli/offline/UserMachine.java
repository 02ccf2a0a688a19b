package io.ukehi.internal.cli.offline;

import io.ukehi.internal.cli.common.MissingClass;
import io.ukehi.internal.events.EventLine;
import io.ukehi.internal.os.OwnDirectory;
import io.ukehi.internal.raft.DifferentStateException;
import io.ukehi.internal.statemachine.MisreadStateException;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.statemachine.StateMachineException;
import io.ukehi.statemachine.UnknownEntryTypeException;
import io.ukehi.statemachine.UnknownRulesException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.ZipException;
import org.agrona.CloseHelper;
import picocli.CommandLine.Option;

/** The options that name a user's state machine, and the class loader that it needs. */
final class UserMachine implements AutoCloseable
{
    private static final String BOOT_CLASSES = "BOOT-INF/classes/";
    private static final String BOOT_LIBRARIES = "BOOT-INF/lib/";
    private static final String CLASS = ".class";

    @Option(
        names = "--jar",
        paramLabel = "FILE",
        description = "Your jar, also one of Spring Boot. Other libraries come from UKEHI_CLASSPATH.")
    private Path jar;

    @Option(
        names = "--machine",
        paramLabel = "CLASS",
        description = "Your state machine, if the jar has several or UKEHI_CLASSPATH has it. It needs a constructor " +
            "without parameters.")
    private String className;

    private Path scratch;
    private URLClassLoader loader;
    private Class<?> machineClass;
    private UnsupportedClassVersionError tooNew;

    boolean isGiven()
    {
        return null != jar || null != className;
    }

    StateMachine create() throws IOException
    {
        if (!isGiven())
        {
            return new KvStateMachine();
        }

        if (null == machineClass)
        {
            final List<URL> urls = new ArrayList<>();
            final List<String> names = null == jar ? List.of() : open(urls);
            loader = new JarFirstLoader(urls);
            Thread.currentThread().setContextClassLoader(loader);
            machineClass = choose(names);
        }
        return newInstance(machineClass);
    }

    /** Whether an exception of a replay is the state machine's doing. If so, prints the machine's own stack trace. */
    boolean explain(final RuntimeException ex)
    {
        final boolean isOfMachine = ex instanceof DifferentStateException || ex instanceof StateMachineException ||
            ex instanceof UnknownRulesException || ex instanceof UnknownEntryTypeException ||
            ex instanceof MisreadStateException;
        if (isOfMachine && null != ex.getCause() && isGiven())
        {
            // The state machine's message may quote a client's text.
            final StringWriter trace = new StringWriter();
            ex.getCause().printStackTrace(new PrintWriter(trace));
            trace.toString().lines().map(EventLine::printable).forEach(System.err::println);
        }
        return isOfMachine;
    }

    /** Returns the names of the jar's own classes. Those of a Spring Boot jar can be loaded only once unpacked. */
    private List<String> open(final List<URL> urls) throws IOException
    {
        if (!Files.isRegularFile(jar))
        {
            throw new IOException("there is no jar " + jar + ": for a directory of classes, use UKEHI_CLASSPATH");
        }
        try (JarFile file = new JarFile(jar.toFile()))
        {
            final boolean isBoot = file.stream().anyMatch(entry -> entry.getName().startsWith(BOOT_CLASSES));
            final String prefix = isBoot ? BOOT_CLASSES : "";
            urls.add(isBoot ? URI.create("jar:" + jar.toUri() + "!/" + prefix).toURL() : jar.toUri().toURL());
            for (final JarEntry entry : file.stream().toList())
            {
                if (entry.getName().startsWith(BOOT_LIBRARIES) && !entry.isDirectory())
                {
                    scratch = null == scratch ? Files.createTempDirectory("ukehi-replay") : scratch;
                    // The name in the jar could lead out of the directory.
                    final Path library = scratch.resolve(urls.size() + ".jar");
                    try (InputStream in = file.getInputStream(entry))
                    {
                        Files.copy(in, library);
                    }
                    urls.add(library.toUri().toURL());
                }
            }

            return file.stream().map(JarEntry::getName).filter(name -> name.startsWith(prefix) && name.endsWith(CLASS))
                .map(name -> name.substring(prefix.length(), name.length() - CLASS.length()).replace('/', '.'))
                .toList();
        }
        catch (final ZipException ex)
        {
            throw new IOException(jar + " is no jar, or is damaged: " + ex.getMessage(), ex);
        }
    }

    private Class<?> choose(final List<String> names)
    {
        if (null != className && className.contains("."))
        {
            try
            {
                return Class.forName(className.strip(), false, loader);
            }
            catch (final ClassNotFoundException ignore)
            {
                throw new IllegalStateException((null == jar ? "" : "outside of the jar too, ") +
                    MissingClass.explain(className));
            }
        }

        final List<Class<?>> machines = Stream.concat(names.stream(), Stream.ofNullable(className).map(String::strip))
            .distinct().<Class<?>>map(this::loadIfMachine).filter(Objects::nonNull).toList();
        final List<Class<?>> named = machines.stream()
            .filter(type -> null == className || type.getSimpleName().equals(className.strip())).toList();
        if (named.isEmpty() && null != tooNew)
        {
            throw new IllegalStateException("the jar needs a newer JDK: set JAVA_HOME. " + tooNew.getMessage());
        }
        if (1 != named.size())
        {
            throw new IllegalStateException("name the class of your state machine with --machine, with its package" +
                (machines.isEmpty() ? "" : ": one of " + machines.stream().map(Class::getName).toList()));
        }

        return named.getFirst();
    }

    /** Null unless the user's classes have such a state machine. No static initializer runs. */
    private Class<?> loadIfMachine(final String name)
    {
        try
        {
            final Class<?> type = Class.forName(name, false, loader);

            return StateMachine.class.isAssignableFrom(type) && !Modifier.isAbstract(type.getModifiers()) &&
                !type.isAnonymousClass() && (loader == type.getClassLoader() || name.equals(className)) ? type : null;
        }
        catch (final UnsupportedClassVersionError ex)
        {
            tooNew = ex;
            return null;
        }
        catch (final ClassNotFoundException | LinkageError ignore)
        {
            // A jar has many classes whose optional libraries are missing.
            return null;
        }
    }

    private static StateMachine newInstance(final Class<?> type)
    {
        try
        {
            final Constructor<? extends StateMachine> constructor =
                type.asSubclass(StateMachine.class).getDeclaredConstructor();
            constructor.setAccessible(true);

            return constructor.newInstance();
        }
        catch (final InvocationTargetException ex)
        {
            throw new IllegalStateException(
                "the constructor of " + type.getName() + " has thrown " + ex.getCause(), ex.getCause());
        }
        catch (final ClassCastException | ReflectiveOperationException ex)
        {
            throw new IllegalStateException(type.getName() + " is no state machine with a constructor without " +
                "parameters: add one, or use the class Replay in a program of your own", ex);
        }
    }

    @Override
    public void close()
    {
        if (null != loader)
        {
            Thread.currentThread().setContextClassLoader(loader.getParent());
            CloseHelper.quietClose(loader);
        }
        if (null != scratch)
        {
            OwnDirectory.delete(scratch);
        }
    }
}
