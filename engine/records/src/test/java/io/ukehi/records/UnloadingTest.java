package io.ukehi.records;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.lang.reflect.Method;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertNull;

/** A server that deploys an application again must be able to unload the old classes, and Ukehi's with them. */
class UnloadingTest
{
    /** Its codec defines a hidden class. */
    private record Flat(long number)
    {
    }

    /** Has its own copy of Ukehi's classes. */
    private static final class Application extends ClassLoader
    {
        @Override
        public InputStream getResourceAsStream(final String name)
        {
            return UnloadingTest.class.getResourceAsStream("/" + name);
        }

        @Override
        protected Class<?> loadClass(final String name, final boolean isResolved) throws ClassNotFoundException
        {
            final Class<?> loaded = name.startsWith("io.ukehi.") ?
                findLoadedClass(name) : UnloadingTest.class.getClassLoader().loadClass(name);
            if (null != loaded)
            {
                return loaded;
            }
            try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class"))
            {
                final byte[] bytes = in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            }
            catch (final IOException ex)
            {
                throw new ClassNotFoundException(name, ex);
            }
        }
    }

    private static WeakReference<ClassLoader> deployed(final Class<?> codec) throws Exception
    {
        final ClassLoader application = new Application();
        final Method of = application.loadClass(codec.getName()).getMethod("of", Class.class);
        for (final Class<?> type : List.of(String.class, Long.class, byte[].class))
        {
            of.invoke(null, type);
        }
        of.invoke(null, application.loadClass(Flat.class.getName()));
        return new WeakReference<>(application);
    }

    @ParameterizedTest
    @ValueSource(classes = {Codec.class, KeyCodec.class})
    void shouldLetTheLoaderGoThatHasDerivedCodecs(final Class<?> codec) throws Exception
    {
        final WeakReference<ClassLoader> application = deployed(codec);
        for (int i = 0; i < 5 && !application.refersTo(null); i++)
        {
            System.gc();
        }
        assertNull(application.get());
    }
}
