package io.ukehi.internal.timing;

/** Counts the events of the present period and of the one before. The caller numbers the periods. One thread. */
public final class RecentCount
{
    private long period;
    private long present;
    private long previous;

    public void add(final long inPeriod, final long count)
    {
        moveTo(inPeriod);
        present += count;
    }

    public long in(final long inPeriod)
    {
        moveTo(inPeriod);
        return present + previous;
    }

    private void moveTo(final long newPeriod)
    {
        if (newPeriod != period)
        {
            previous = newPeriod == period + 1 ? present : 0;
            present = 0;
            period = newPeriod;
        }
    }
}
