package io.ukehi.internal.cli.bridge;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Finds and redirects the calls in a class file (chapter 4 of the JVM's specification). */
final class ClassCalls
{
    /** Where the number of constants stands. */
    private static final int COUNT_OFFSET = 8;
    private static final int INVOKE_VIRTUAL = 0xB6;
    private static final int INVOKE_STATIC = 0xB8;

    /** @param callee as in {@code java/lang/String.length()I}. */
    record Call(String callee, StackTraceElement caller)
    {
    }

    private record Site(String callee, String method, int line)
    {
    }

    private final ByteBuffer in;
    private final Predicate<String> isWanted;
    private final List<Site> sites = new ArrayList<>();
    /** The wanted methods, by their index in the constant pool. */
    private final Map<Integer, String> wanted = new HashMap<>();
    /** Where each constant begins, after its tag. */
    private int[] constants;

    private ClassCalls(final byte[] file, final Predicate<String> isWanted)
    {
        in = ByteBuffer.wrap(file);
        this.isWanted = isWanted;
    }

    /** The calls of the wanted methods of classes, in a well-formed file. */
    static List<Call> find(final byte[] file, final Predicate<String> isWanted)
    {
        return new ClassCalls(file, isWanted).read();
    }

    /**
     * Returns a class file that calls the static method of another class in place of each wanted one. It appends that
     * class to the constants, so no index and no code moves.
     */
    static byte[] redirect(final byte[] file, final Predicate<String> isWanted, final Class<?> target)
    {
        final ClassCalls calls = new ClassCalls(file, isWanted);
        calls.skip(COUNT_OFFSET);
        calls.readConstants();
        final int count = calls.constants.length;
        if (calls.wanted.isEmpty() || count + 2 > Character.MAX_VALUE)
        {
            return file;
        }
        final int end = calls.in.position();
        final byte[] name = target.getName().replace('.', '/').getBytes(StandardCharsets.UTF_8);
        final ByteBuffer out = ByteBuffer.allocate(file.length + name.length + 6).put(file, 0, end)
            .put((byte)1).putChar((char)name.length).put(name).put((byte)7).putChar((char)count)
            .put(file, end, file.length - end).putChar(COUNT_OFFSET, (char)(count + 2));
        calls.wanted.keySet().forEach(index -> out.putChar(calls.constants[index], (char)(count + 1)));
        return out.array();
    }

    private List<Call> read()
    {
        skip(COUNT_OFFSET);
        readConstants();
        if (wanted.isEmpty())
        {
            return List.of();
        }
        skip(2);
        final String type = text(at(constants[next()])).replace('/', '.');
        skip(2);
        skip(2 * next());
        // The fields, and then the methods.
        for (int table = 0; table < 2; table++)
        {
            for (int left = next(); left > 0; left--)
            {
                skip(2);
                final String name = text(next());
                skip(2);
                attributes("Code").forEach(start -> readCode(name, start));
            }
        }
        final String file = attributes("SourceFile").stream().map(start -> text(at(start))).findAny().orElse(null);
        return sites.stream()
            .map(site -> new Call(site.callee, new StackTraceElement(type, site.method, file, site.line))).toList();
    }

    private void readConstants()
    {
        constants = new int[next()];
        final List<Integer> methods = new ArrayList<>();
        for (int i = 1; i < constants.length; i++)
        {
            final int tag = in.get();
            constants[i] = in.position();
            switch (tag)
            {
                case 1 -> skip(next());
                case 7, 8, 16, 19, 20 -> skip(2);
                case 15 -> skip(3);
                case 5, 6 ->
                {
                    skip(8);
                    i++;
                }
                case 10 ->
                {
                    methods.add(i);
                    skip(4);
                }
                default -> skip(4);
            }
        }
        for (final int index : methods)
        {
            final int signature = constants[at(constants[index] + 2)];
            final String callee =
                text(at(constants[at(constants[index])])) + "." + text(at(signature)) + text(at(signature + 2));
            if (isWanted.test(callee))
            {
                wanted.put(index, callee);
            }
        }
    }

    /** Passes a table of attributes, and returns where those with a name have their content. */
    private List<Integer> attributes(final String name)
    {
        final List<Integer> starts = new ArrayList<>();
        for (int left = next(); left > 0; left--)
        {
            if (name.equals(text(next())))
            {
                starts.add(in.position() + Integer.BYTES);
            }
            skip(in.getInt());
        }
        return starts;
    }

    /** Does not decode instructions. Other bytes that look like a call could only add a line to a class with one. */
    private void readCode(final String method, final int start)
    {
        final int resume = in.position();
        final int length = in.getInt(start + 4);
        final int code = start + 8;
        in.position(code + length);
        skip(8 * next());
        final TreeMap<Integer, Integer> lines = new TreeMap<>(Map.of(0, -1));
        for (final int table : attributes("LineNumberTable"))
        {
            IntStream.range(0, at(table)).forEach(i -> lines.put(at(table + 2 + 4 * i), at(table + 4 + 4 * i)));
        }
        for (int i = 0; i + 2 < length; i++)
        {
            final int operation = Byte.toUnsignedInt(in.get(code + i));
            if ((INVOKE_VIRTUAL == operation || INVOKE_STATIC == operation) && wanted.containsKey(at(code + i + 1)))
            {
                sites.add(new Site(wanted.get(at(code + i + 1)), method, lines.floorEntry(i).getValue()));
            }
        }
        in.position(resume);
    }

    private String text(final int index)
    {
        return new String(in.array(), constants[index] + 2, at(constants[index]), StandardCharsets.UTF_8);
    }

    private int at(final int position)
    {
        return in.getChar(position);
    }

    private int next()
    {
        return in.getChar();
    }

    private void skip(final int length)
    {
        in.position(in.position() + length);
    }
}
