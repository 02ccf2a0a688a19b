package io.ukehi.sim.mutants;

import io.ukehi.Repository;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * Loads the engine and the simulator anew, with one class compiled from changed source: nothing of it is on disk, and
 * nothing of it is in production.
 */
final class MutantLoader extends ClassLoader
{
    private static final String PACKAGE = "io.ukehi.";
    private static final List<Path> SOURCES = Repository.sources("main");
    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();
    /** Opens the class path once for all mutants. */
    private static final JavaFileManager FILES = COMPILER.getStandardFileManager(null, null, StandardCharsets.UTF_8);

    private final Map<String, byte[]> changed = new HashMap<>();

    MutantLoader(final Mutant mutant) throws IOException
    {
        super(MutantLoader.class.getClassLoader());
        compile(mutant, mutant.applyTo(Files.readString(sourceOf(mutant))));
    }

    static Path sourceOf(final Mutant mutant)
    {
        return SOURCES.stream().filter(file -> file.endsWith("io/ukehi/" + mutant.file() + ".java"))
            .findFirst().orElseThrow(() -> new IllegalStateException("there is no class " + mutant.file()));
    }

    private void compile(final Mutant mutant, final String source)
    {
        final String name = PACKAGE + mutant.file().replace('/', '.');
        final JavaFileObject unit = new SimpleJavaFileObject(
            URI.create("string:///" + name.replace('.', '/') + ".java"), JavaFileObject.Kind.SOURCE)
        {
            @Override
            public CharSequence getCharContent(final boolean isIgnoringErrors)
            {
                return source;
            }
        };
        final Boolean isGood = COMPILER.getTask(
            null, new Outputs(FILES), null,
            List.of("-nowarn", "-proc:none", "-cp", System.getProperty("java.class.path")), null, List.of(unit)).call();
        if (!isGood)
        {
            throw new IllegalStateException("\"" + mutant + "\" cannot be compiled");
        }
    }

    @Override
    protected Class<?> loadClass(final String name, final boolean isResolving) throws ClassNotFoundException
    {
        if (!name.startsWith(PACKAGE))
        {
            return super.loadClass(name, isResolving);
        }
        synchronized (getClassLoadingLock(name))
        {
            final Class<?> loaded = findLoadedClass(name);
            return null == loaded ? define(name) : loaded;
        }
    }

    private Class<?> define(final String name) throws ClassNotFoundException
    {
        byte[] bytes = changed.get(name);
        if (null == bytes)
        {
            try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class"))
            {
                if (null == in)
                {
                    throw new ClassNotFoundException(name);
                }
                bytes = in.readAllBytes();
            }
            catch (final IOException ex)
            {
                throw new ClassNotFoundException(name, ex);
            }
        }
        return defineClass(name, bytes, 0, bytes.length);
    }

    /** Keeps what is compiled in memory. */
    private final class Outputs extends ForwardingJavaFileManager<JavaFileManager>
    {
        Outputs(final JavaFileManager next)
        {
            super(next);
        }

        @Override
        public JavaFileObject getJavaFileForOutput(
            final Location location, final String name, final JavaFileObject.Kind kind, final FileObject sibling)
        {
            return new SimpleJavaFileObject(URI.create("mem:///" + name), kind)
            {
                @Override
                public OutputStream openOutputStream()
                {
                    return new ByteArrayOutputStream()
                    {
                        @Override
                        public void close()
                        {
                            changed.put(name, toByteArray());
                        }
                    };
                }
            };
        }
    }
}
