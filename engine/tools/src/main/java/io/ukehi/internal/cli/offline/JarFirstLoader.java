package io.ukehi.internal.cli.offline;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;

/**
 * Loads a user's jar. Its classes come before those of the class path, which may have the installed build of the same
 * state machine. Only the JDK, Ukehi and the libraries in Ukehi's API come from the tool, even if the jar has others.
 */
final class JarFirstLoader extends URLClassLoader
{
    private static final List<String> OF_TOOL = List.of("io.ukehi.", "org.agrona.", "io.aeron.");

    JarFirstLoader(final List<URL> urls)
    {
        super(urls.toArray(URL[]::new), JarFirstLoader.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(final String name, final boolean resolve) throws ClassNotFoundException
    {
        final String file = name.replace('.', '/') + ".class";
        if (OF_TOOL.stream().anyMatch(name::startsWith) || null == findResource(file) ||
            null != getPlatformClassLoader().getResource(file))
        {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name))
        {
            final Class<?> loaded = findLoadedClass(name);

            return null != loaded ? loaded : findClass(name);
        }
    }

    @Override
    public URL getResource(final String name)
    {
        final URL own = findResource(name);

        return null != own ? own : super.getResource(name);
    }

    @Override
    public Enumeration<URL> getResources(final String name) throws IOException
    {
        final List<URL> all = Collections.list(findResources(name));
        all.addAll(Collections.list(getParent().getResources(name)));

        return Collections.enumeration(all);
    }
}
