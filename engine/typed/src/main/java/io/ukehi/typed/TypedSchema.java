package io.ukehi.typed;

import io.ukehi.internal.observe.StateSchema;
import io.ukehi.internal.observe.StateView;
import io.ukehi.internal.records.Comparison;
import io.ukehi.internal.records.Describer;
import io.ukehi.internal.records.Description;
import io.ukehi.internal.records.Format;
import io.ukehi.records.Codec;
import io.ukehi.records.MalformedBytesException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Compares the records of a typed machine with those in which its state is stored. It is more lenient than the check
 * in a test, because it must not stop a build that reads the state correctly:
 * <ul>
 *   <li>It leaves out empty tables, and additions whose version is not in force. So the earlier build can return.</li>
 *   <li>It leaves out queries, replies and messages, which no member decodes from its state.</li>
 *   <li>It decodes the rows if a change makes bytes unreadable at worst, as the removal of a tag does.</li>
 * </ul>
 */
final class TypedSchema implements StateSchema
{
    private final TypedMachine<?, ?, ?> machine;
    private final StateView rows;
    private final int[] tables;
    private final Description ofBuild;
    /** The first {@link #emptyCount} numbers are those of the tables in which no row was seen. */
    private final int[] emptyTables;
    private int emptyCount;
    /** Null if it is outdated. */
    private String description;
    private int describedVersion;

    TypedSchema(final TypedMachine<?, ?, ?> machine, final int[] tables, final StateView rows)
    {
        this.machine = machine;
        this.tables = tables;
        this.rows = rows;
        this.emptyTables = tables.clone();
        this.emptyCount = tables.length;
        final Map<String, Optional<Format>> formats = new HashMap<>();
        for (final String root : rootsOf(tables, 0))
        {
            formats.put(root, machine.codecOf(root) instanceof final Format.Derived<?> derived ?
                Optional.of(derived.format()) : Optional.empty());
        }
        ofBuild = Describer.describe(machine.rulesVersion(), formats, root -> 0);
    }

    private static List<String> rootsOf(final int[] numbers, final int from)
    {
        final List<String> roots = new ArrayList<>(List.of(TypedMachine.COMMANDS));
        for (int i = from; i < numbers.length; i++)
        {
            roots.add(TypedMachine.KEYS + numbers[i]);
            roots.add(TypedMachine.VALUES + numbers[i]);
        }
        return roots;
    }

    @Override
    public String describe()
    {
        for (int i = emptyCount - 1; i >= 0; i--)
        {
            final int table = emptyTables[i];
            if (rows.hasRows(table))
            {
                emptyTables[i] = emptyTables[--emptyCount];
                emptyTables[emptyCount] = table;
                description = null;
            }
        }
        if (null == description || describedVersion != machine.encoder.version)
        {
            describedVersion = machine.encoder.version;
            description = emptyCount == tables.length ?
                EMPTY : ofBuild.limitedTo(rootsOf(emptyTables, emptyCount), describedVersion).toText();
        }
        return description;
    }

    @Override
    public void forgetEmptyTables()
    {
        emptyCount = tables.length;
        description = null;
    }

    @Override
    public List<String> misreadingsOf(final String text)
    {
        final Description stored = Description.parse(text);
        final List<String> found = new ArrayList<>();
        addChanges(stored, TypedMachine.COMMANDS, found);
        for (final int table : tables)
        {
            final int known = found.size();
            addChanges(stored, TypedMachine.KEYS + table, found);
            addChanges(stored, TypedMachine.VALUES + table, found);
            if (known == found.size())
            {
                addUnreadableRow(stored, table, found);
            }
        }
        return found;
    }

    @Override
    public List<String> commandChangesOf(final String text)
    {
        return Comparison.conflicts(Description.parse(text), ofBuild, TypedMachine.COMMANDS);
    }

    @Override
    public long firstUnreadIndex()
    {
        return machine.firstUnreadIndex;
    }

    private void addChanges(final Description stored, final String root, final List<String> found)
    {
        for (final String change : Comparison.misreadings(stored, ofBuild, root))
        {
            found.add("In the " + root + ": " + change);
        }
    }

    private void addUnreadableRow(final Description stored, final int table, final List<String> found)
    {
        final List<String> changes = new ArrayList<>(Comparison.conflicts(stored, ofBuild, TypedMachine.KEYS + table));
        changes.addAll(Comparison.conflicts(stored, ofBuild, TypedMachine.VALUES + table));
        if (changes.isEmpty())
        {
            return;
        }
        final Codec<?> keys = machine.codecOf(TypedMachine.KEYS + table);
        final Codec<?> values = machine.codecOf(TypedMachine.VALUES + table);
        try
        {
            rows.visit(table, (key, value) ->
            {
                decodeIfDerived(keys, key);
                decodeIfDerived(values, value);
            });
        }
        catch (final MalformedBytesException ex)
        {
            found.add("A row of table " + table + " is unreadable (" + ex.getMessage() + "): " +
                String.join(". ", changes));
        }
    }

    private void decodeIfDerived(final Codec<?> codec, final byte[] bytes)
    {
        if (codec instanceof Format.Derived<?>)
        {
            codec.decode(bytes, machine.encoder.version);
        }
    }
}
