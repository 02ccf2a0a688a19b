package io.ukehi.benchmarks.survey;

import java.util.Locale;

/** The rows that share a cluster. */
enum Group
{
    COMMANDS, READS, MESSAGES, TYPED, BRIDGE, STORE, SMALL_STATE, LARGE_STATE;

    void measure(final Rows rows) throws Exception
    {
        switch (this)
        {
            case COMMANDS -> EchoRows.commands(rows);
            case READS -> EchoRows.reads(rows);
            case MESSAGES -> EchoRows.messages(rows);
            case TYPED -> TypedRows.measure(rows);
            case BRIDGE -> BridgeRows.measure(rows);
            case STORE -> StoreRows.measure(rows);
            case SMALL_STATE -> StateRows.measure(rows, 1_000);
            case LARGE_STATE -> StateRows.measure(rows, 400_000);
        }
    }

    @Override
    public String toString()
    {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
