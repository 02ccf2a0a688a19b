package io.ukehi.internal.settings;

import java.util.Locale;

/** Tells an operator what a limit of request keys means: the rate of new keys that the cluster takes for good. */
public final class KeyRoom
{
    /** What a UUID as text counts against the limit, with a reply of up to 12 bytes. */
    public static final int USUAL_KEY_LENGTH = 112;

    private KeyRoom()
    {
    }

    /**
     * Returns words such as "4,993 new keys a second, if each takes 112 bytes for 3600 s".
     *
     * @param limit the bytes at which new keys are refused.
     */
    public static String describe(final long limit, final long retentionSeconds, final long keyLength)
    {
        final double rate = (double)(limit / keyLength) / Math.max(1, retentionSeconds);
        return (rate < 10 ? String.format(Locale.ROOT, "%.2f", rate) : String.format(Locale.ROOT, "%,d", (long)rate)) +
            " new keys a second, if each takes " + keyLength + " bytes for " + retentionSeconds + " s";
    }
}
