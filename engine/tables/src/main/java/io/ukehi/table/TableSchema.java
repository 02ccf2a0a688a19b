package io.ukehi.table;

import io.ukehi.internal.observe.FieldNames;
import io.ukehi.internal.observe.StateSchema;
import io.ukehi.internal.observe.StateView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Adds the {@link FieldNames} of a machine to the description of its records, and refuses a name that has moved. Like
 * the records, it leaves out empty tables and additions that are not in force, so that the earlier build can return.
 */
final class TableSchema implements StateSchema
{
    private static final Pattern VERSION = Pattern.compile("version (\\d{1,10})\n");
    private static final String WITHOUT_RECORDS = "version 0\n";

    private final Map<Object, String> places = new IdentityHashMap<>();
    /** The state machine version with which a place of a typed machine came. */
    private final Map<String, IntSupplier> firstVersions = new HashMap<>();
    /** The place of each table that is filled, and that of its source. */
    private final Map<String, String> sources = new HashMap<>();
    private final StateView rows;
    private TableMachine machine;
    /** Null unless the machine is typed. */
    private StateSchema records;
    private Map<String, String> fields;
    /** The first {@link #emptyCount} numbers are those of the tables in which no row was seen. */
    private int[] tables = new int[0];
    private int emptyCount;
    private String ofRecords = EMPTY;
    /** Null if it is outdated. */
    private String description;

    TableSchema(final StateView rows)
    {
        this.rows = rows;
    }

    void declare(final BufferTable table)
    {
        places.put(table, FieldNames.TABLE + table.number());
        tables = Arrays.copyOf(tables, ++emptyCount);
        tables[emptyCount - 1] = table.number();
    }

    void declare(final Object holder, final String place, final IntSupplier firstVersion)
    {
        places.put(holder, place);
        firstVersions.put(place, firstVersion);
    }

    void onFill(final int table, final int source)
    {
        sources.put(FieldNames.TABLE + table, FieldNames.TABLE + source);
    }

    /** The field of each place that has one. */
    Map<String, String> findFields(final Object owner)
    {
        return FieldSearch.find(owner, places);
    }

    /** @param ofTypedMachine null if the machine is not typed. */
    void start(final TableMachine started, final StateSchema ofTypedMachine)
    {
        machine = started;
        records = ofTypedMachine;
        fields = findFields(machine);
    }

    @Override
    public boolean hasRecords()
    {
        return null != records;
    }

    @Override
    public String describe()
    {
        for (int i = emptyCount - 1; i >= 0; i--)
        {
            final int table = tables[i];
            if (rows.hasRows(table))
            {
                tables[i] = tables[--emptyCount];
                tables[emptyCount] = table;
                description = null;
            }
        }
        final String present = null == records ? EMPTY : records.describe();
        if (null == description || present != ofRecords)
        {
            ofRecords = present;
            final String names = emptyCount == tables.length ? "" : namesInUse().toText();
            description = (ofRecords.isEmpty() && !names.isEmpty() ? WITHOUT_RECORDS : ofRecords) + names;
        }
        return description;
    }

    private FieldNames namesInUse()
    {
        final List<String> empty =
            Arrays.stream(tables, 0, emptyCount).mapToObj(table -> FieldNames.TABLE + table).toList();
        final long version = versionOf(ofRecords);
        final FieldNames names = new FieldNames();
        fields.forEach((place, field) ->
        {
            if (!empty.contains(place) && firstVersionOf(place) <= version)
            {
                names.put(place, field);
            }
        });
        return names;
    }

    private int firstVersionOf(final String place)
    {
        return firstVersions.getOrDefault(place, () -> 0).getAsInt();
    }

    private static long versionOf(final String text)
    {
        final Matcher version = VERSION.matcher(text);
        return version.lookingAt() ? Long.parseLong(version.group(1)) : 0;
    }

    @Override
    public void forgetEmptyTables()
    {
        emptyCount = tables.length;
        description = null;
        if (null != records)
        {
            records.forgetEmptyTables();
        }
    }

    @Override
    public List<String> misreadingsOf(final String stored)
    {
        final long version = versionOf(stored);
        if (version > machine.rulesVersion())
        {
            // The member stops at that version in any case, and its message then names the right remedy.
            return List.of();
        }
        final FieldNames names = new FieldNames();
        fields.forEach(names::put);
        // A table that replaces another one often takes its name.
        final List<String> found = new ArrayList<>(names.movesSince(FieldNames.of(stored),
            (now, before) -> firstVersionOf(now) > version || before.equals(sources.get(now))));
        found.addAll(null == records ? List.of() : records.misreadingsOf(stored));
        return found;
    }

    @Override
    public List<String> commandChangesOf(final String stored)
    {
        return null == records ? List.of() : records.commandChangesOf(stored);
    }

    @Override
    public long firstUnreadIndex()
    {
        return null == records ? Long.MAX_VALUE : records.firstUnreadIndex();
    }
}
