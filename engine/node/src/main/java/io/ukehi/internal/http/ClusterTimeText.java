package io.ukehi.internal.http;

import java.util.Locale;

/** What the member's log and {@code ukehi status} say if cluster time is not the time of day. */
public final class ClusterTimeText
{
    private ClusterTimeText()
    {
    }

    /** @param offsetSeconds how far the members' clocks are ahead of cluster time. */
    public static String describe(final double offsetSeconds)
    {
        return String.format(Locale.ROOT, "cluster time is %.1f s %s the members' clocks, and corrects 3.6 s of that " +
            "each hour. If the clocks are wrong, set them. Otherwise %s", Math.abs(offsetSeconds),
            offsetSeconds > 0 ? "behind" : "ahead of", offsetSeconds > 0 ?
            "you can end the difference by stopping all members, and starting them again" :
            "only a stop of all members for that long ends the difference, because cluster time never goes back");
    }
}
