package io.ukehi.typed;

import io.ukehi.internal.assertion.SuspectedMistake;
import io.ukehi.statemachine.Services;

/**
 * Watches the row of a table whose key is the index of an entry with timers. These timers share the index, so each one
 * that takes it as a new id replaces the row of the one before. Old logs must replay to the same state, so the row is
 * replaced all the same, and the loss is reported once after each start.
 * <p>
 * A timer that reads the row first shares it on purpose. A timer that has not asked for the index has the key by
 * chance.
 */
final class IndexRow
{
    private final int tableNumber;
    private final CallbackContext context;
    private final Services services;
    /** The key under which a timer has last inserted such a row; 0 if none has. */
    private long index;
    /** The last timer that has seen that row, by {@link CallbackContext#timerCount}. */
    private long knowingTimer;
    private boolean isReported;

    IndexRow(final int tableNumber, final CallbackContext context, final Services services)
    {
        this.tableNumber = tableNumber;
        this.context = context;
        this.services = services;
    }

    void onRead(final Object key)
    {
        if (context.isIndexOfTimer(key))
        {
            knowingTimer = context.timerCount;
        }
    }

    void onPut(final Object key, final boolean isNew)
    {
        if (!context.isIndexOfTimer(key))
        {
            return;
        }
        if (isNew)
        {
            index = (Long)key;
        }
        else if (index == (Long)key && knowingTimer != context.timerCount && !isReported)
        {
            isReported = true;
            services.report(new SuspectedMistake("a timer has replaced the row that another timer has put into " +
                "table " + tableNumber + " under the key " + index + ", because timers that fire together share " +
                "context.index(). Take ids from newUniqueId(), behind a new version if the machine is released"));
        }
        knowingTimer = context.timerCount;
    }
}
