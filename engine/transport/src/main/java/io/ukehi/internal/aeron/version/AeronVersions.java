package io.ukehi.internal.aeron.version;

import io.ukehi.internal.settings.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Refuses versions of Aeron and Agrona with which Ukehi does not work. Ukehi extends the media driver, whose threads
 * and classes change from one minor version of Aeron to the next. So a version that links may still misbehave.
 * <p>
 * This class names their classes only in strings, because it has to load with any version. Any thread.
 */
public final class AeronVersions
{
    private static final List<String> SUPPORTED = List.of("1.51", "1.52");
    private static final String NEEDED = "Ukehi needs Aeron 1.51.x or 1.52.x, and Agrona 2.4 or a later 2.x, but ";
    private static final String REMEDY = ". Give all jars of io.aeron one of these versions, and org.agrona:agrona " +
        "too. Remove other copies from the class path, such as an aeron-all, which has its own Agrona. " +
        "\"mvn dependency:tree\" or \"gradle dependencies\" shows where they come from. A build that minimises its " +
        "jar must keep the classes io.aeron.**Version";

    /** A class of each jar. Aeron's build puts a class beside it that has the version. */
    private static final List<String> TRANSPORT = List.of("io.aeron.Aeron", "io.aeron.driver.MediaDriver");
    private static final List<String> WITH_CLUSTER = List.of("io.aeron.Aeron", "io.aeron.driver.MediaDriver",
        "io.aeron.cluster.ConsensusModule", "io.aeron.archive.Archive");

    /** A text among the constants of a class begins with the byte 1, and with its length in two bytes. */
    private static final Pattern VERSION = Pattern.compile("(?s)\\x01\\x00.(\\d+\\.\\d+\\.\\d+[-\\w.]*)");
    private static final String UNKNOWN = "of an unknown version";

    private static final ClassLoader LOADER = AeronVersions.class.getClassLoader();
    private static final String PROBLEM = problem(LOADER, false);

    private AeronVersions()
    {
    }

    /** @throws IllegalStateException if a node or client cannot work with the jars of this process. */
    public static void check()
    {
        refuse(PROBLEM);
    }

    /** For the bridge: checks the jars of Aeron Cluster too, and the options of the JVM. */
    public static void checkWithCluster()
    {
        refuse(problem(LOADER, true));
        Settings.checkJvm();
    }

    private static void refuse(final String problem)
    {
        if (null != problem)
        {
            throw new IllegalStateException(problem);
        }
    }

    /** For a version within the range that lacks something all the same. */
    public static IllegalStateException unfit(final String lack, final Throwable cause)
    {
        return new IllegalStateException(NEEDED + "with Aeron " + versionOf(load(LOADER, TRANSPORT.getFirst())) +
            " and " + describeAgrona(load(LOADER, "org.agrona.SystemUtil")) + " it misses " + lack + REMEDY, cause);
    }

    /** Of the media driver, such as 1.51.0. */
    public static String driverVersion()
    {
        return versionOf(load(LOADER, TRANSPORT.getLast()));
    }

    /** Null if there is none. A jar that is absent is no problem, because not every program needs each one. */
    static String problem(final ClassLoader loader, final boolean withCluster)
    {
        final List<Class<?>> jars = new ArrayList<>();
        String firstMinor = null;
        boolean isFit = true;
        for (final String name : withCluster ? WITH_CLUSTER : TRANSPORT)
        {
            final Class<?> type = load(loader, name);
            if (null != type)
            {
                final String version = versionOf(type);
                final String minor = version.substring(0, Math.max(0, version.indexOf('.', 2)));
                firstMinor = Objects.requireNonNullElse(firstMinor, minor);
                isFit &= SUPPORTED.contains(minor) && minor.equals(firstMinor);
                jars.add(type);
            }
        }
        final Class<?> agrona = load(loader, "org.agrona.SystemUtil");
        if (!isFit)
        {
            return NEEDED + "it has found " + String.join(" and ", jars.stream()
                .map(type -> "Aeron " + versionOf(type) + " in " + placeOf(type)).distinct().toList()) + REMEDY;
        }
        return null == agrona || isFit(agrona) ? null : NEEDED + "it has found " + describeAgrona(agrona) + REMEDY;
    }

    private static Class<?> load(final ClassLoader loader, final String name)
    {
        try
        {
            return Class.forName(name, false, loader);
        }
        catch (final ClassNotFoundException | LinkageError ignore)
        {
            return null;
        }
    }

    /**
     * Reads the version among the constants of the class that has it. That class cannot be loaded without the jar
     * aeron-annotations, which a program need not have.
     */
    private static String versionOf(final Class<?> type)
    {
        final URL own = type.getResource(type.getSimpleName() + ".class");
        final URL version = type.getResource(type.getSimpleName() + "Version.class");
        // An old jar has no such class, and a newer jar behind it on the class path must not speak for it.
        if (null == version || !version.toString().replaceFirst("Version\\.class$", ".class").equals(own.toString()))
        {
            return UNKNOWN;
        }
        try (InputStream in = type.getResourceAsStream(type.getSimpleName() + "Version.class"))
        {
            final Matcher constant = VERSION.matcher(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1));
            return constant.find() ? constant.group(1) : UNKNOWN;
        }
        catch (final IOException ignore)
        {
            return UNKNOWN;
        }
    }

    /** Only Agrona's own jar says its version. Within another jar, a method that came with 2.4 has to tell. */
    private static boolean isFit(final Class<?> agrona)
    {
        try
        {
            agrona.getMethod("formatDuration", long.class);
            final String version = agronaVersion(agrona);
            return null == version || version.startsWith("2.");
        }
        catch (final NoSuchMethodException ignore)
        {
            return false;
        }
    }

    private static String agronaVersion(final Class<?> agrona)
    {
        return "Agrona".equals(agrona.getPackage().getImplementationTitle()) ?
            agrona.getPackage().getImplementationVersion() : null;
    }

    private static String describeAgrona(final Class<?> agrona)
    {
        return "Agrona " + Objects.requireNonNullElse(agronaVersion(agrona), UNKNOWN) + " in " + placeOf(agrona);
    }

    private static String placeOf(final Class<?> type)
    {
        final CodeSource source = type.getProtectionDomain().getCodeSource();
        return null == source || null == source.getLocation() ? "an unknown place" : source.getLocation().getPath();
    }
}
