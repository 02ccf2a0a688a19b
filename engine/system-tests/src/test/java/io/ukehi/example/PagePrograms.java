package io.ukehi.example;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/** The programs that a page of the manual shows, as readers copy them: with their imports, and nothing added. */
public final class PagePrograms
{
    private static final Pattern PROGRAM = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
    private static final Pattern NAME = Pattern.compile("public (?:final |abstract )?class (\\w+)");

    private PagePrograms()
    {
    }

    /**
     * Compiles every block with a public class; fails with the compiler's messages.
     *
     * @return how many there are.
     */
    public static int compile(final String page, final Path directory)
    {
        final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        final Matcher program = PROGRAM.matcher(page);
        int count = 0;
        while (program.find())
        {
            final Matcher name = NAME.matcher(program.group(1));
            if (!name.find())
            {
                continue;
            }
            final StringWriter messages = new StringWriter();
            // A program may use those that the page has shown before it.
            final String classes = directory + File.pathSeparator + System.getProperty("java.class.path");
            final List<String> options = List.of("-proc:none", "-d", directory.toString(), "-classpath", classes);
            final JavaFileObject file = file(name.group(1), program.group(1));
            assertTrue(
                compiler.getTask(messages, null, null, options, null, List.of(file)).call(), messages::toString);
            count++;
        }
        return count;
    }

    private static JavaFileObject file(final String className, final String source)
    {
        return new SimpleJavaFileObject(URI.create("string:///" + className + ".java"), JavaFileObject.Kind.SOURCE)
        {
            @Override
            public CharSequence getCharContent(final boolean ignoreEncodingErrors)
            {
                return source;
            }
        };
    }
}
