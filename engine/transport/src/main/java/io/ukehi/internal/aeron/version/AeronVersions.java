package io.ukehi.internal.aeron.version;

import io.ukehi.internal.settings.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Refuses versions of Aeron and Agrona that are too old or mixed, and warns of those that are newer than the tested
 * ones. A newer one is refused only where Ukehi misses a {@link AeronPart part} that it cannot do without.
 * <p>
 * This class names their classes only in strings, because it has to load with any version. Any thread.
 */
public final class AeronVersions
{
    /** For messages. */
    public static final String TESTED_NAMES = "1.51.x or 1.52.x";
    private static final int[] OLDEST = {1, 51};
    private static final int[] NEWEST_TESTED = {1, 52};
    private static final String NEEDED = "Ukehi needs Aeron 1.51 or later, and Agrona 2.4 or later, but ";
    private static final String REMEDY = ". Give all jars of io.aeron one version, preferably " + TESTED_NAMES +
        ". Remove other copies from the class path, such as an aeron-all, which has its own Agrona. " +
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
    /** Null if the versions are tested ones, or are refused. */
    private static final String UNTESTED = null == PROBLEM ? untested() : null;
    private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

    private AeronVersions()
    {
    }

    /** @throws IllegalStateException if a node or client cannot work with the jars of this process. */
    public static void check()
    {
        judge(PROBLEM);
    }

    /** For the bridge: checks the jars of Aeron Cluster too, and the options of the JVM. */
    public static void checkWithCluster()
    {
        judge(problem(LOADER, true));
        Settings.checkJvm();
    }

    private static void judge(final String problem)
    {
        if (null != problem)
        {
            throw new IllegalStateException(problem);
        }
        if (!isTested() && !HAS_WARNED.getAndSet(true))
        {
            final StringBuilder text = new StringBuilder("Ukehi was not tested with " + UNTESTED +
                ". If it misbehaves, use Aeron " + TESTED_NAMES + " with Agrona 2.x");
            if (null != load(LOADER, TRANSPORT.getLast()))
            {
                Stream.of(AeronPart.Use.SEND_ALONE, AeronPart.Use.SKIP_IDLE, AeronPart.Use.ITERATE,
                    AeronPart.Use.RESOURCES, AeronPart.Use.END_STREAM)
                    .flatMap(use -> use.missing().stream()).forEach(part -> text.append(". It misses ").append(part));
            }
            System.getLogger("io.ukehi").log(System.Logger.Level.WARNING, text.toString());
        }
    }

    /** Whether Ukehi's tests have run with this minor version of Aeron, and this major version of Agrona. */
    public static boolean isTested()
    {
        return null == UNTESTED;
    }

    private static String untested()
    {
        final Class<?> aeron = load(LOADER, TRANSPORT.getFirst());
        if (null != aeron && Arrays.compare(minorOf(aeron), NEWEST_TESTED) > 0)
        {
            return "Aeron " + versionOf(aeron);
        }
        final Class<?> agrona = load(LOADER, "org.agrona.SystemUtil");
        final String version = null == agrona ? null : agronaVersion(agrona);
        return null == version || version.startsWith("2.") ? null : "Agrona " + version;
    }

    /** The first two numbers of a jar's version; none if it is unknown. */
    private static int[] minorOf(final Class<?> type)
    {
        final String[] numbers = versionOf(type).split("\\.");
        return numbers.length < 2 ? new int[0] : new int[]{Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1])};
    }

    /** For a version that is new enough, but lacks something. */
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
        int[] firstMinor = null;
        boolean isFit = true;
        for (final String name : withCluster ? WITH_CLUSTER : TRANSPORT)
        {
            final Class<?> type = load(loader, name);
            if (null != type)
            {
                final int[] minor = minorOf(type);
                firstMinor = Objects.requireNonNullElse(firstMinor, minor);
                isFit &= Arrays.compare(minor, OLDEST) >= 0 && Arrays.equals(minor, firstMinor);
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

    /** Only Agrona's own jar says its version, so a method that came with 2.4 has to tell. */
    private static boolean isFit(final Class<?> agrona)
    {
        try
        {
            agrona.getMethod("formatDuration", long.class);
            return true;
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
