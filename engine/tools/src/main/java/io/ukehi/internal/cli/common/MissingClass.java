package io.ukehi.internal.cli.common;

import java.io.File;
import java.util.List;
import java.util.stream.Stream;

/** Explains why a class that the user has named was not found. */
public final class MissingClass
{
    private static final String VARIABLE = "UKEHI_CLASSPATH";

    private MissingClass()
    {
    }

    /** Returns the cause and the remedy, in one line. */
    public static String explain(final String name)
    {
        return explain(name, System.getenv(VARIABLE));
    }

    /** @param classPath the value of the variable; null if it is not set. */
    static String explain(final String name, final String classPath)
    {
        final String start = "the class " + name + " was not found";
        if (name.startsWith("org.bouncycastle."))
        {
            return start + ": add the dependency org.bouncycastle:bcpkix-jdk18on to your program. For classes that " +
                "the launcher runs, add the jars of your Bouncy Castle to " + VARIABLE;
        }
        if (null == classPath || classPath.isBlank())
        {
            return start + ", and " + VARIABLE + " is not set. Export that variable, with the jars or directories " +
                "of your classes and their libraries";
        }
        final List<String> missing = Stream.of(classPath.split(File.pathSeparator))
            .map(entry -> new File(entry).getAbsoluteFile()).filter(MissingClass::isMissing).map(File::getPath)
            .toList();
        return missing.isEmpty() ?
            start + " in " + VARIABLE + ", which is " + classPath + ". Check the name of the class and its package, " +
            "or add its jar or directory. DIRECTORY/* stands for all jars in a directory" :
            start + ", and " + VARIABLE + " names what does not exist: " + String.join(", ", missing) +
            ". Correct the path, or build the jar";
    }

    /** A JVM takes a star only as a whole name, for the jars in a directory. */
    private static boolean isMissing(final File entry)
    {
        if (!"*".equals(entry.getName()))
        {
            return !entry.exists();
        }
        final String[] jars = entry.getParentFile().list((parent, name) -> name.matches(".*\\.(jar|JAR)"));
        return null == jars || 0 == jars.length;
    }
}
