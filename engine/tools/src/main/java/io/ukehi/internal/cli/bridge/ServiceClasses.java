package io.ukehi.internal.cli.bridge;

import io.aeron.cluster.service.ClusteredService;
import io.ukehi.internal.cli.common.MissingClass;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.net.URI;
import java.net.URL;
import java.security.CodeSigner;
import java.security.CodeSource;
import java.security.ProtectionDomain;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.LangUtil;

/**
 * The classes for one start of a service. They are loaded anew from the class path, so their static fields are as fresh
 * as in a new process. The JDK, Aeron and Agrona are shared, because the bridge passes their objects to the service.
 */
final class ServiceClasses extends ClassLoader
{
    /** Marks the service's frames in a stack trace. */
    static final String NAME = "checked-service";

    private static final List<String> SHARED = List.of("io.aeron", "org.agrona");
    private static final List<String> SERVICES_OF_AERON = List.of("io.aeron.samples", "io.aeron.test");

    static
    {
        registerAsParallelCapable();
    }

    /** Gets the calls of {@code System.exit}, on the calling thread. */
    final Consumer<ExitTrap.Exit> exitHandler;

    private final CheckSettings settings;
    private final Consumer<byte[]> inspector;

    /** @param inspector gets the file of each class that is loaded anew. */
    ServiceClasses(
        final CheckSettings settings, final Consumer<byte[]> inspector, final Consumer<ExitTrap.Exit> exitHandler)
    {
        super(NAME, ServiceClasses.class.getClassLoader());
        this.settings = settings;
        this.inspector = inspector;
        this.exitHandler = exitHandler;
    }

    boolean isShared(final String name)
    {
        return isIn(name, SHARED) && !isIn(name, SERVICES_OF_AERON) || isIn(name, settings.sharedPackages()) ||
            ExitTrap.class.getName().equals(name);
    }

    private static boolean isIn(final String name, final List<String> packages)
    {
        return packages.stream().anyMatch(each -> name.startsWith(each + "."));
    }

    @Override
    protected Class<?> loadClass(final String name, final boolean resolve) throws ClassNotFoundException
    {
        synchronized (getClassLoadingLock(name))
        {
            final Class<?> loaded = findLoadedClass(name);
            if (null != loaded)
            {
                return loaded;
            }
            final String file = name.replace('.', '/') + ".class";
            final URL url = isShared(name) ? null : getParent().getResource(file);
            if (null == url || "jrt".equals(url.getProtocol()))
            {
                return getParent().loadClass(name);
            }
            try (InputStream in = url.openStream())
            {
                final byte[] bytes = withoutExit(in.readAllBytes());
                final Class<?> type = defineClass(name, bytes, 0, bytes.length, domainOf(url, file));
                inspector.accept(bytes);
                return type;
            }
            catch (final IOException ex)
            {
                throw new ClassNotFoundException(name, ex);
            }
        }
    }

    private static byte[] withoutExit(final byte[] file)
    {
        try
        {
            return ClassCalls.redirect(file, "java/lang/System.exit(I)V"::equals, ExitTrap.class);
        }
        catch (final RuntimeException ignore)
        {
            // The file is damaged, and the JVM says better how.
            return file;
        }
    }

    /** Some libraries look for their own jar. */
    private ProtectionDomain domainOf(final URL url, final String file) throws IOException
    {
        final String root = url.toString().replaceFirst("^jar:(.*)!/.*", "$1").replace(file, "");
        return new ProtectionDomain(new CodeSource(URI.create(root).toURL(), (CodeSigner[])null), null, this, null);
    }

    /**
     * Finds the service's class, and runs none of its code.
     *
     * @throws IllegalArgumentException if the class is missing or unfit.
     */
    Constructor<?> constructor()
    {
        final String name = settings.serviceClass();
        try
        {
            final Class<?> type = loadClass(name);
            if (!ClusteredService.class.isAssignableFrom(type) && !Supplier.class.isAssignableFrom(type))
            {
                throw new IllegalArgumentException(name + " is neither a ClusteredService nor a Supplier of one");
            }
            final Constructor<?> constructor = type.getDeclaredConstructor();
            constructor.setAccessible(true);
            return constructor;
        }
        catch (final ClassNotFoundException | NoClassDefFoundError ex)
        {
            throw new IllegalArgumentException(MissingClass.explain(ex.getMessage().replace('/', '.')), ex);
        }
        catch (final NoSuchMethodException ex)
        {
            throw new IllegalArgumentException(name + " has no constructor without arguments: name a class that " +
                "implements Supplier<ClusteredService> and creates the service", ex);
        }
        catch (final LinkageError ex)
        {
            throw new IllegalArgumentException(name + " cannot be loaded: " + ex, ex);
        }
    }

    /** The user's supplier, or one that calls the service's constructor. */
    Supplier<ClusteredService> factory()
    {
        final Constructor<?> constructor = constructor();
        if (ClusteredService.class.isAssignableFrom(constructor.getDeclaringClass()))
        {
            return () -> (ClusteredService)create(constructor);
        }
        final Supplier<?> supplier = (Supplier<?>)create(constructor);
        return () ->
        {
            if (supplier.get() instanceof ClusteredService service)
            {
                return service;
            }
            throw new IllegalArgumentException(settings.serviceClass() + " supplies no ClusteredService");
        };
    }

    private static Object create(final Constructor<?> constructor)
    {
        try
        {
            return constructor.newInstance();
        }
        catch (final InvocationTargetException ex)
        {
            LangUtil.rethrowUnchecked(ex.getCause());
            return null;
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new IllegalArgumentException(constructor.getName() + " cannot be created: name a concrete class", ex);
        }
    }
}
