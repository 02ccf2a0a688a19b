package io.ukehi.internal.records;

import io.ukehi.internal.observe.FieldNames;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The types of some codecs, as they are kept in a text file. Users keep these files for years, so the text is a format:
 * <pre>
 * version 1
 *
 * key accounts: string
 * value commands: Command
 * value notes: string since 1
 *
 * sealed Command
 *     1: Transfer
 *
 * record Transfer
 *     from: string
 *     notes: list&lt;string&gt; since 1
 *
 * field remarks: notes
 * </pre>
 */
public final class Description
{
    /** The pattern of the name of a codec. */
    public static final String ROOT_NAME = "[\\w.-]+(?: [\\w.-]+)*";

    static final String RECORD = "record";
    static final String SEALED = "sealed";
    static final String ENUM = "enum";
    static final String CUSTOM = "custom";
    /** The words in types that name no declaration. */
    static final Set<String> WORDS = Stream.concat(
        Arrays.stream(Plain.values()).map(Plain::word), Stream.of("optional", "list", "set", "map", CUSTOM))
        .collect(Collectors.toUnmodifiableSet());

    private static final String HEADER =
        "# The types in the logs and snapshots of a Ukehi state machine. Schema.check writes this file.";
    private static final String SINCE = "(?: since (\\d{1,10}))?";
    private static final Pattern VERSION = Pattern.compile("version (\\d{1,10})");
    private static final Pattern ROOT = Pattern.compile("(key|value) (" + ROOT_NAME + "): (\\S+)" + SINCE);
    private static final Pattern DECLARATION = Pattern.compile("(record|sealed|enum) (\\S+)");
    private static final Pattern ENTRY = Pattern.compile(" +([^\\s:]+): (\\S+(?:(?<=,) \\S+)*)" + SINCE);

    record Root(boolean isKey, String type, long since)
    {
    }

    record Declaration(String kind, List<Entry> entries)
    {
    }

    /** A component has its name and type, a member its tag and type, and a constant its tag and name. */
    record Entry(String label, String text, long since)
    {
    }

    public final FieldNames fields = new FieldNames();
    final long version;
    final SortedMap<String, Root> roots = new TreeMap<>();
    final SortedMap<String, Declaration> declarations = new TreeMap<>();

    Description(final long version)
    {
        this.version = version;
    }

    /** The words of a type from left to right. Each word has a fixed number of arguments, so brackets add nothing. */
    static List<String> words(final String type)
    {
        return List.of(type.split("[<>, ]+"));
    }

    /** Throws an {@link IllegalArgumentException} if the text is no description. */
    public static Description parse(final String text)
    {
        final List<String> lines = text.lines().map(String::stripTrailing)
            .filter(line -> !line.isEmpty() && !line.startsWith("#")).toList();
        final Matcher version = VERSION.matcher(lines.isEmpty() ? "" : lines.getFirst());
        if (!version.matches())
        {
            throw damaged("it does not begin with its version");
        }
        final Description description = new Description(Long.parseLong(version.group(1)));
        Declaration current = null;
        for (final String line : lines.subList(1, lines.size()))
        {
            current = description.add(line, current);
        }
        description.roots.values().forEach(root -> description.requireDeclared(root.type));
        description.declarations.values().stream().filter(declaration -> !ENUM.equals(declaration.kind))
            .flatMap(declaration -> declaration.entries.stream())
            .forEach(entry -> description.requireDeclared(entry.text));
        return description;
    }

    /** Returns the declaration to which the next entry belongs. */
    private Declaration add(final String line, final Declaration current)
    {
        if (fields.read(line))
        {
            return null;
        }
        final Matcher root = ROOT.matcher(line);
        if (root.matches() && !roots.containsKey(root.group(2)))
        {
            roots.put(root.group(2), new Root("key".equals(root.group(1)), root.group(3), since(root.group(4))));
            return null;
        }
        final Matcher head = DECLARATION.matcher(line);
        if (head.matches() && !declarations.containsKey(head.group(2)))
        {
            final Declaration next = new Declaration(head.group(1), new ArrayList<>());
            declarations.put(head.group(2), next);
            return next;
        }
        final Matcher entry = ENTRY.matcher(line);
        if (null == current || !entry.matches())
        {
            throw damaged("the line \"" + line + "\" is unknown or repeated");
        }
        current.entries.add(new Entry(entry.group(1), entry.group(2), since(entry.group(3))));
        return current;
    }

    private static long since(final String digits)
    {
        return null == digits ? 0 : Long.parseLong(digits);
    }

    private static String sinceText(final long since)
    {
        return 0 == since ? "" : " since " + since;
    }

    private void requireDeclared(final String type)
    {
        for (final String word : words(type))
        {
            if (!WORDS.contains(word) && !declarations.containsKey(word))
            {
                throw damaged("it does not declare " + word);
            }
        }
    }

    private static IllegalArgumentException damaged(final String cause)
    {
        return new IllegalArgumentException(
            "the stored description is damaged: " + cause + ". Restore it from version control");
    }

    /** The state machine version of the description. */
    public long version()
    {
        return version;
    }

    /** Returns what some of the codecs can write at a version: it has no later addition, and no type of those. */
    public Description limitedTo(final Collection<String> rootNames, final long versionInForce)
    {
        final Description limited = new Description(versionInForce);
        final ArrayDeque<String> words = new ArrayDeque<>();
        for (final String name : rootNames)
        {
            limited.roots.put(name, roots.get(name));
            words.addAll(words(roots.get(name).type));
        }
        for (String word = words.poll(); null != word; word = words.poll())
        {
            final Declaration whole = declarations.get(word);
            if (null != whole && !limited.declarations.containsKey(word))
            {
                limited.declarations.put(word, limitedTo(whole, versionInForce, words));
            }
        }
        return limited;
    }

    private static Declaration limitedTo(final Declaration whole, final long version, final Collection<String> used)
    {
        final List<Entry> entries = new ArrayList<>();
        for (final Entry entry : whole.entries)
        {
            if (entry.since <= version)
            {
                entries.add(entry);
                used.addAll(ENUM.equals(whole.kind) ? List.of() : words(entry.text));
            }
        }
        return new Declaration(whole.kind, entries);
    }

    /** The content of a user's file. */
    @Override
    public String toString()
    {
        return HEADER + "\n" + toText();
    }

    /** The text without the comment that a user's file begins with. */
    public String toText()
    {
        final StringBuilder text = new StringBuilder("version ").append(version).append("\n\n");
        roots.forEach((name, root) -> text.append(root.isKey ? "key " : "value ").append(name).append(": ")
            .append(root.type).append(sinceText(root.since)).append('\n'));
        declarations.forEach((name, declaration) ->
        {
            text.append('\n').append(declaration.kind).append(' ').append(name).append('\n');
            for (final Entry entry : declaration.entries)
            {
                text.append("    ").append(entry.label).append(": ").append(entry.text)
                    .append(sinceText(entry.since)).append('\n');
            }
        });
        return text + fields.toText();
    }
}
