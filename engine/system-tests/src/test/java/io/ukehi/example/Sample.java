package io.ukehi.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.cli.Tool;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.agrona.LangUtil;

/**
 * A Java sample as a page of the manual shows it. It is compiled at its first use, and tests reach it by reflection,
 * because it has no package. {@link SamplesPageTest} looks for the calls of {@link #of} in the sources.
 */
public final class Sample
{
    private static final Pattern BLOCK = Pattern.compile("(?s)```java\n(.*?)```");

    private final Path directory;
    private String code;
    private ClassLoader loader;

    private Sample(final String code, final Path directory)
    {
        this.code = code;
        this.directory = directory;
    }

    /** The only sample of a page that contains some text. It may use those that were compiled in the same directory. */
    public static Sample of(final String page, final String text, final Path directory)
    {
        return new Sample(block(page, text), directory);
    }

    static String block(final String page, final String text)
    {
        final List<String> found = blocks(Manual.page(page)).filter(block -> block.contains(text)).toList();
        assertEquals(1, found.size(), "samples of " + page + " with " + text);
        return found.getFirst();
    }

    static Stream<String> blocks(final String pageText)
    {
        return BLOCK.matcher(pageText).results().map(block -> block.group(1));
    }

    /** Replaces some text, which must be there. */
    public Sample with(final String shown, final String used)
    {
        assertTrue(code.contains(shown), shown);
        code = code.replace(shown, used);
        return this;
    }

    /** Replaces the content of a string literal, such as a path. */
    public Sample withLiteral(final String shown, final Object used)
    {
        return with('"' + shown + '"', '"' + used.toString().replace("\\", "\\\\") + '"');
    }

    /** Replaces the endpoints or members of the page, whose ports others may use. */
    public Sample at(final String addresses, final long clusterId)
    {
        final String shown = Pattern.compile("\"1=[^\"]+\"\\)").matcher(code).results().findAny().orElseThrow().group();
        return with(shown, '"' + addresses + "\").clusterId(" + clusterId + "L)");
    }

    /** Puts statements into a static method of the class {@code Fragment}, and further statements after them. */
    Sample inMethod(final String signature, final String end)
    {
        final String body = code.replaceFirst("(import .*\n)*", "");
        return with(body, "public class Fragment { public static " + signature + " throws Exception {\n" +
            body + end + "}}\n");
    }

    /** Adds a class that the page leaves to the reader. */
    Sample and(final String declaration)
    {
        code += declaration;
        return this;
    }

    Class<?> type(final String name)
    {
        return reflect(() ->
        {
            if (null == loader)
            {
                assertEquals(1, PagePrograms.compile("```java\n" + code + "```", directory));
                // The loader of a directory keeps no file open.
                loader = new URLClassLoader(new URL[]{directory.toUri().toURL()}, Sample.class.getClassLoader());
            }
            return loader.loadClass(name);
        });
    }

    <T> T create(final String type, final Object... arguments)
    {
        final Constructor<?> constructor = type(type).getDeclaredConstructors()[0];
        constructor.setAccessible(true);
        return reflect(() -> constructor.newInstance(arguments));
    }

    /** Calls a static method, and throws what that throws. */
    public <T> T call(final String type, final String method, final Object... arguments)
    {
        return reflect(() -> method(type(type), method).invoke(null, arguments));
    }

    static <T> T callOn(final Object target, final String method, final Object... arguments)
    {
        return reflect(() -> method(target.getClass(), method).invoke(target, arguments));
    }

    static <T> T field(final Object target, final String name)
    {
        return reflect(() ->
        {
            final Field field = target.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(target);
        });
    }

    /** The lines that reach the standard output while a program runs. */
    public static List<String> printedBy(final Runnable program)
    {
        return Tool.capture(System.in, false, () ->
        {
            program.run();
            return 0;
        }).printed().lines().toList();
    }

    private static Method method(final Class<?> type, final String name)
    {
        final Method method = Stream.of(type.getDeclaredMethods()).filter(each -> each.getName().equals(name))
            .findAny().orElseThrow(() -> new AssertionError(type + " has no method " + name));
        method.setAccessible(true);
        return method;
    }

    @SuppressWarnings("unchecked")
    private static <T> T reflect(final Callable<?> access)
    {
        try
        {
            return (T)access.call();
        }
        catch (final Exception ex)
        {
            LangUtil.rethrowUnchecked(ex instanceof InvocationTargetException ? ex.getCause() : ex);
            return null;
        }
    }
}
