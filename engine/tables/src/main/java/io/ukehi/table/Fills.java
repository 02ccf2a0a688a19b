package io.ukehi.table;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.StateMachine;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Runs the fills of a machine one after the other, by version and then by table. A timer makes each step, so the steps
 * are in the log and need no commands. The pauses are part of the replicated state, and must never change.
 */
final class Fills
{
    /** Not 0, because a timer that is due at once would fire in the same entry. */
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(10);
    private static final RefusedException TIMER_LIMIT = new RefusedException(
        RefusedException.Reason.TIMER_LIMIT, "a fill needs one timer, so raise ukehi.timer.limit on all members");

    /** The key of the row of progress that has the version at which a step has failed. No table has the number 0. */
    private final UnsafeBuffer failedKey = new UnsafeBuffer(new byte[Long.BYTES]);
    private final UnsafeBuffer failedVersion = new UnsafeBuffer(new byte[Integer.BYTES]);
    private final Tables tables;
    private final DeferredServices services;
    private final RefusalReports reports;
    private final TableSchema schema;
    private final Rows progress;
    private final ArrayList<BufferFill> all = new ArrayList<>();
    /** Up to this version, no fill waits for its timer to be set. It only saves looking at the tables. */
    private int begunVersion;
    /** The version in force at the last step. */
    private int stepVersion;

    Fills(final Tables tables, final DeferredServices services, final RefusalReports reports, final TableSchema schema)
    {
        this.schema = schema;
        this.tables = tables;
        this.services = services;
        this.reports = reports;
        this.progress = tables.declare(Tables.FILLS);
    }

    BufferFill declare(
        final int table, final int version, final BufferTable source,
        final BiConsumer<DirectBuffer, DirectBuffer> visitor)
    {
        if (tables.access.isStarted())
        {
            throw new IllegalStateException("the fill of table " + table + " is declared after the start: declare " +
                "it in a field initialiser or in the constructor");
        }
        if (version < 1)
        {
            throw new IllegalArgumentException("the version of a fill must be 1 or more, but is " + version);
        }
        if (table == source.number() || all.stream().anyMatch(other -> table == other.table))
        {
            throw new IllegalArgumentException(
                "table " + table + " can be filled only once, and only from another table: declare a new table");
        }
        final BufferFill fill = new BufferFill(table, version, source, visitor, progress);
        all.add(fill);
        schema.onFill(table, source.number());
        all.sort(Comparator.<BufferFill>comparingInt(one -> one.version).thenComparingInt(one -> one.table));
        return fill;
    }

    void checkVersions(final StateMachine machine)
    {
        if (!all.isEmpty() && all.getLast().version > machine.rulesVersion())
        {
            throw new IllegalStateException("the fill of table " + all.getLast().table + " would never begin: " +
                "return at least " + all.getLast().version + " from rulesVersion()");
        }
        for (int i = 0; i < all.size(); i++)
        {
            final BufferFill fill = all.get(i);
            if (all.subList(i, all.size()).stream().anyMatch(later -> later.table == fill.source.number()))
            {
                throw new IllegalStateException("table " + fill.table + " would be filled before its source, table " +
                    fill.source.number() + ": give it a higher version, or the same version and a higher number");
            }
        }
    }

    void onLoadSnapshot()
    {
        begunVersion = 0;
    }

    /** Called before the change of an entry. Sets the timer if a fill's version has come into force. */
    void beginIfDue(final CommandHeader header)
    {
        if (!all.isEmpty() && header.rulesVersion() > begunVersion)
        {
            if (services.hasOwnTimer() || plan(header, PAUSE_NS))
            {
                begunVersion = header.rulesVersion();
            }
        }
    }

    /** Sets the timer for another attempt, which stays if the step that follows is undone. */
    void onTimerFired(final CommandHeader header)
    {
        begunVersion = 0;
        stepVersion = header.rulesVersion();
        plan(header, RETRY_NS);
    }

    /** Makes one step, within the change of the timer. */
    void step(final CommandHeader header)
    {
        final BufferFill fill = next(header);
        if (null != fill)
        {
            fill.step();
            setTimer(header, PAUSE_NS);
        }
    }

    /**
     * A step has thrown or was passed over. All fills wait for the next version, because the step would throw again,
     * and during a rollout a corrected build would pass it before the others.
     */
    void onStepFailed()
    {
        tables.begin();
        failedVersion.putInt(0, stepVersion, ByteOrder.LITTLE_ENDIAN);
        progress.put(failedKey, 0, Long.BYTES, failedVersion, 0, Integer.BYTES);
        tables.access.changing(false);
        tables.commit();
        services.report(new IllegalStateException("a step of a fill has failed, so the fills wait until a state " +
            "machine version above " + stepVersion + " is in force. Correct the visitor in that version"));
    }

    void onStepRefused(final RefusedException refusal, final CommandHeader header)
    {
        final BufferFill fill = next(header);
        if (null != fill)
        {
            reports.onFill(refusal, fill.table, header.clusterTimeNs());
        }
    }

    /** Completes the fills that have nothing to do, as in a new cluster, and sets the timer. Nothing undoes that. */
    private boolean plan(final CommandHeader header, final long delayNs)
    {
        tables.begin();
        for (BufferFill fill = next(header); null != fill && fill.isSourceEmpty(); fill = next(header))
        {
            fill.step();
        }
        final boolean isPlanned = setTimer(header, delayNs);
        tables.access.changing(false);
        tables.commit();
        services.commit();
        if (!isPlanned)
        {
            onStepRefused(TIMER_LIMIT, header);
        }
        return isPlanned;
    }

    /** Returns false if a timer is needed and cannot be set. */
    private boolean setTimer(final CommandHeader header, final long delayNs)
    {
        if (null == next(header))
        {
            services.cancelOwnTimer();
            return true;
        }
        return services.scheduleOwnTimer(header.clusterTimeNs() + delayNs);
    }

    /** Null if all fills whose version is in force are complete, or wait for the next version. */
    private BufferFill next(final CommandHeader header)
    {
        if (Rows.NOT_FOUND != progress.get(failedKey, 0, Long.BYTES, failedVersion, 0) &&
            header.rulesVersion() <= failedVersion.getInt(0, ByteOrder.LITTLE_ENDIAN))
        {
            return null;
        }
        for (int i = 0; i < all.size() && all.get(i).version <= header.rulesVersion(); i++)
        {
            if (!all.get(i).isComplete())
            {
                return all.get(i);
            }
        }
        return null;
    }
}
