package io.ukehi.internal.records;

import io.ukehi.internal.records.Description.Declaration;
import io.ukehi.internal.records.Description.Entry;
import io.ukehi.internal.records.Description.Root;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Finds the changes between two descriptions that would misread old bytes, or make old and new members disagree.
 * <p>
 * It walks both from their roots by positions and tags, as the bytes do. Names only tell a renaming from a move: a name
 * has moved if the other description has it in another place.
 * <p>
 * A conflict is a <b>misreading</b> if old bytes could silently decode to other values, or an old key could no longer
 * be found. After any other conflict, old bytes either keep their values or fail to decode.
 */
public final class Comparison
{
    /** The name that a typed machine gives the codec of messages whose bytes do not tell their type. */
    private static final String PLAIN_MESSAGES = "messages of type ";

    /** Outside the keys of tables, a number has the same bytes in each of these types. */
    private static final Set<String> VARINTS = Set.of("short", "int", "long");

    private record Visit(String before, String now, boolean isKey)
    {
    }

    private final Description stored;
    private final Description current;
    private final boolean isForMisreadings;
    private final Set<Visit> visited = new HashSet<>();
    private final Set<String> conflicts = new LinkedHashSet<>();

    private Comparison(final Description stored, final Description current, final boolean isForMisreadings)
    {
        this.stored = stored;
        this.current = current;
        this.isForMisreadings = isForMisreadings;
    }

    public static List<String> conflicts(final Description stored, final Description current)
    {
        final Comparison comparison = new Comparison(stored, current, false);
        if (current.version < stored.version)
        {
            comparison.conflicts.add("The version fell from " + stored.version + " to " + current.version +
                ". A cluster never lowers its version, so keep it");
        }
        stored.roots.forEach(comparison::compareRoot);
        current.roots.forEach(comparison::compareRootVersion);
        comparison.compareMessages();
        comparison.conflicts.addAll(current.fields.movesSince(
            stored.fields, (now, before) -> current.roots.get(now).since() > stored.version));
        return List.copyOf(comparison.conflicts);
    }

    /** The conflicts in the types of one codec. There are none unless both descriptions have it as a derived one. */
    public static List<String> conflicts(final Description stored, final Description current, final String root)
    {
        return new Comparison(stored, current, false).ofRoot(root);
    }

    /** The misreadings among the {@linkplain #conflicts(Description, Description, String) conflicts of one codec}. */
    public static List<String> misreadings(final Description stored, final Description current, final String root)
    {
        // The stored bytes cannot have an addition of a later version, even if it reuses a stored name.
        return new Comparison(stored, current.limitedTo(current.roots.keySet(), stored.version), true).ofRoot(root);
    }

    private List<String> ofRoot(final String name)
    {
        if (isDerived(stored.roots.get(name)) && isDerived(current.roots.get(name)))
        {
            compareRoot(name, stored.roots.get(name));
        }
        return List.copyOf(conflicts);
    }

    private static boolean isDerived(final Root root)
    {
        return null != root && !Description.CUSTOM.equals(root.type());
    }

    private void add(final boolean isMisreading, final String conflict)
    {
        if (isMisreading || !isForMisreadings)
        {
            conflicts.add(conflict);
        }
    }

    private void compareRoot(final String name, final Root before)
    {
        final Root now = current.roots.get(name);
        final String subject = "The codec of " + name;
        if (null == now)
        {
            conflicts.add(subject + " was removed or renamed. Keep it under its name");
        }
        else if (!isSameType(before.type(), now.type(), before.isKey()))
        {
            conflicts.add(subject + " was for " + before.type() + " and is now for " + now.type() + ". Keep its type");
        }
        else if (before.isKey() != now.isKey())
        {
            conflicts.add(subject + " changed between Codec and KeyCodec, which write different bytes. Keep its kind");
        }
    }

    /** A description does not say where messages go, so a new type may meet any other one. */
    private void compareMessages()
    {
        final List<String> plain =
            current.roots.keySet().stream().filter(name -> name.startsWith(PLAIN_MESSAGES)).toList();
        for (final String name : plain)
        {
            if (plain.size() > 1 && !stored.roots.containsKey(name))
            {
                conflicts.add("The " + name + " are new, and a reader would take them for those of another type on " +
                    "the same topic or session. Declare them with numbered()");
            }
        }
    }

    private void compareRootVersion(final String name, final Root now)
    {
        final Root before = stored.roots.get(name);
        if (null == before && now.since() <= stored.version)
        {
            final long since = Math.max(stored.version + 1, current.version);
            conflicts.add("The codec of " + name + " is new, but members of version " + stored.version + " do not " +
                "know it. Declare its table or its messages with since(" + since + "), or pass " + since +
                " to Schema.with");
        }
        else if (null != before && before.since() != now.since())
        {
            conflicts.add("The codec of " + name + " came with version " + before.since() + ", but now claims " +
                now.since() + ". Keep its version");
        }
    }

    /** If the types have the same outline, it also compares the declarations within them. */
    private boolean isSameType(final String before, final String now, final boolean isKey)
    {
        final List<String> old = Description.words(before);
        final List<String> words = Description.words(now);
        if (old.size() != words.size() ||
            !IntStream.range(0, old.size()).allMatch(i -> isSameWord(old.get(i), words.get(i), isKey)))
        {
            return false;
        }
        for (int i = 0; i < old.size(); i++)
        {
            if (stored.declarations.containsKey(old.get(i)))
            {
                final boolean isSorted = i > 0 && Set.of("set", "map").contains(old.get(i - 1));
                compareDeclarations(new Visit(old.get(i), words.get(i), isKey || isSorted));
            }
        }
        return true;
    }

    private boolean isSameWord(final String before, final String now, final boolean isKey)
    {
        final Declaration old = stored.declarations.get(before);
        final Declaration declaration = current.declarations.get(now);
        if (null == old || null == declaration)
        {
            return before.equals(now) ||
                isForMisreadings && !isKey && VARINTS.contains(before) && VARINTS.contains(now);
        }
        // A renaming cannot take the name of another stored type. But if the old name is gone, two types have become
        // one, as when the earlier build returns after a split, and their components decide.
        final boolean isOtherType = !before.equals(now) && stored.declarations.containsKey(now) &&
            (!isForMisreadings || current.declarations.containsKey(before));
        return old.kind().equals(declaration.kind()) && !isOtherType;
    }

    private void compareDeclarations(final Visit visit)
    {
        if (visited.add(visit))
        {
            final Declaration before = stored.declarations.get(visit.before);
            final List<Entry> now = current.declarations.get(visit.now).entries();
            if (Description.RECORD.equals(before.kind()))
            {
                compareComponents(visit, before.entries(), now);
            }
            else
            {
                compareTags(visit, before, now);
            }
        }
    }

    private void compareComponents(final Visit visit, final List<Entry> before, final List<Entry> now)
    {
        final List<String> oldNames = before.stream().map(Entry::label).toList();
        final List<String> names = now.stream().map(Entry::label).toList();
        // Beside other names, a change at the end may be one in the middle that has shifted the renamed components.
        final int common = Math.min(before.size(), now.size());
        final boolean mayBeShifted = !oldNames.subList(0, common).equals(names.subList(0, common));
        for (int i = 0; i < before.size(); i++)
        {
            final Entry old = before.get(i);
            final String subject = visit.now + "." + old.label();
            final int position = names.indexOf(old.label());
            if (position >= 0 && position != i)
            {
                conflicts.add(subject + " moved from position " + (i + 1) + " to " + (position + 1) +
                    ". Keep the order, and add components only at the end");
            }
            else if (position < 0 && (i >= now.size() || oldNames.contains(names.get(i))))
            {
                add(visit.isKey || mayBeShifted, subject + " was removed. Keep it, even if nothing uses it");
                continue;
            }
            final Entry entry = now.get(position < 0 ? i : position);
            if (!isSameType(old.text(), entry.text(), visit.isKey))
            {
                conflicts.add(subject + " was " + old.text() + " and is now " + entry.text() +
                    ". Keep its type, and add a component with the new one");
            }
            compareSince(subject, old, entry);
        }
        for (final Entry added : now.subList(Math.min(before.size(), now.size()), now.size()))
        {
            if (oldNames.contains(added.label()))
            {
                continue;
            }
            final String subject = visit.now + "." + added.label();
            if (visit.isKey)
            {
                conflicts.add(subject + " is new, but a key cannot gain components. Put it into the value");
            }
            else
            {
                checkAddition(subject, added, mayBeShifted);
            }
        }
    }

    private void compareTags(final Visit visit, final Declaration before, final List<Entry> now)
    {
        for (final Entry old : before.entries())
        {
            final String subject = "The tag " + old.label() + " of " + visit.now;
            final Entry entry = find(now, Entry::label, old.label());
            final Entry moved = find(now, Entry::text, old.text());
            if (null != moved && moved != entry)
            {
                conflicts.add(old.text() + " of " + visit.now + " had the tag " + old.label() + " and now has " +
                    moved.label() + ". Keep its tag");
            }
            else if (null == entry)
            {
                add(false, subject + ", " + old.text() + ", was removed. Keep it, because old bytes may have it");
            }
            else if (isReused(visit, before, old, entry))
            {
                conflicts.add(subject + " stood for " + old.text() + " and is reused for " + entry.text() +
                    ". Keep the old one, and give the new one a new tag");
            }
            else
            {
                compareSince(subject + ", " + entry.text() + ",", old, entry);
            }
        }
        for (final Entry added : now)
        {
            if (null == find(before.entries(), Entry::label, added.label()) &&
                null == find(before.entries(), Entry::text, added.text()))
            {
                final String subject = "The tag " + added.label() + " of " + visit.now + ", " + added.text() + ",";
                checkAddition(subject, added, false);
            }
        }
    }

    private boolean isReused(final Visit visit, final Declaration before, final Entry old, final Entry entry)
    {
        final boolean isRenamed = !old.text().equals(entry.text());
        if (Description.ENUM.equals(before.kind()))
        {
            return isRenamed && null != find(before.entries(), Entry::text, entry.text());
        }
        // A record with another name and other components is another record.
        final int known = conflicts.size();
        return !isSameType(old.text(), entry.text(), visit.isKey) || isRenamed && conflicts.size() > known;
    }

    private void compareSince(final String subject, final Entry old, final Entry now)
    {
        if (old.since() != now.since())
        {
            add(false, subject + " came with version " + old.since() + ", but now claims " + now.since() + ". " +
                (0 == old.since() ? "Remove its @Since" : "Keep @Since(" + old.since() + ")"));
        }
    }

    private void checkAddition(final String subject, final Entry added, final boolean isMisreading)
    {
        if (added.since() <= stored.version)
        {
            add(isMisreading, subject + " is new, but members of version " + stored.version + " do not know it. " +
                "Give it @Since(" + Math.max(stored.version + 1, current.version) + ")");
        }
    }

    private static Entry find(final List<Entry> entries, final Function<Entry, String> part, final String wanted)
    {
        return entries.stream().filter(entry -> part.apply(entry).equals(wanted)).findAny().orElse(null);
    }
}
