package io.ukehi.internal.cli.trial;

import io.ukehi.check.History;
import io.ukehi.internal.cli.common.Output;
import io.ukehi.internal.http.Json;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * All operations of all clients. Each client records its own; {@code ukehi chaos} joins them at the end. Values are
 * numbers as text, each unique in the history.
 */
public final class ChaosHistory
{
    static final long NO_VALUE = 0;
    private static final String[] OPS = {"put", "get", "del", "cas"};
    private static final String[] OUTCOMES = {"unknown", "ok", "fail"};

    /** One operation. Times are nanoseconds since the start of the run. */
    public static final class Row
    {
        int client;
        int key;
        /** {@link History#PUT} and so on. */
        int kind;
        long value;
        long expected;
        long callNs;
        long retNs;
        int outcome = History.UNKNOWN;
        int status;
        long result;
        /** Log index of the state that was seen or made, 0 if it is not known. */
        long index;
        /** Greatest age of the state that a stale read may see; 0 for other operations. */
        long lagNs;

        private long beginNs()
        {
            return callNs - lagNs;
        }
    }

    private final List<Row> rows = new ArrayList<>();
    private int keyCount;

    /** Adds a client's operations. One thread at a time. */
    public void addAll(final List<Row> ofClient)
    {
        rows.addAll(ofClient);
        ofClient.forEach(row -> keyCount = Math.max(keyCount, row.key + 1));
    }

    public int size()
    {
        return rows.size();
    }

    public int keyCount()
    {
        return keyCount;
    }

    public long count(final int kind, final int outcome)
    {
        return rows.stream().filter(row -> row.kind == kind && row.outcome == outcome).count();
    }

    /** Greatest number of operations on one key whose outcome is unknown. */
    public long mostUnknown()
    {
        return rows.stream().filter(row -> History.UNKNOWN == row.outcome && History.GET != row.kind)
            .collect(Collectors.groupingBy(row -> row.key, Collectors.counting()))
            .values().stream().reduce(0L, Math::max);
    }

    /**
     * For the checker, in the order in which they began. A stale read begins earlier by the age that it allows.
     */
    public History toHistory()
    {
        rows.sort(Comparator.comparingLong(Row::beginNs));
        final History history = new History();
        for (final Row row : rows)
        {
            final int op = history.begin(row.client, row.key, row.kind, row.value, row.expected, row.beginNs());
            if (History.UNKNOWN != row.outcome)
            {
                history.end(op, row.outcome, row.status, row.result, row.retNs);
            }
            if (row.index > 0)
            {
                history.seen(op, (int)row.index);
            }
        }
        return history;
    }

    /** One JSON object a line, for other checkers. Stale reads are left out. */
    public void write(final Writer to) throws IOException
    {
        rows.sort(Comparator.comparingLong(row -> row.callNs));
        for (final Row row : rows)
        {
            if (0 == row.lagNs)
            {
                to.append(Json.of(objectOf(row))).append('\n');
            }
        }
        to.flush();
    }

    private static Map<String, Object> objectOf(final Row row)
    {
        final boolean isCas = History.CAS == row.kind;
        final Map<String, Object> object = Output.object("client", row.client, "op", OPS[row.kind],
            "key", "k" + row.key, "value", isCas || History.PUT == row.kind ? textOf(row.value) : null,
            "old", isCas ? textOf(row.expected) : null, "call", row.callNs);
        object.values().removeIf(Objects::isNull);
        object.put("ret", History.UNKNOWN == row.outcome ? null : row.retNs);
        object.put("outcome", OUTCOMES[row.outcome]);
        if (History.COMMITTED == row.outcome && (isCas || History.GET == row.kind))
        {
            object.put("result", isCas ? (Object)(History.OK == row.status) : textOf(row.result));
        }
        return object;
    }

    private static String textOf(final long value)
    {
        return NO_VALUE == value ? null : Long.toString(value);
    }
}
