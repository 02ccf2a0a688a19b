package io.ukehi.internal.settings;

import org.agrona.Strings;

/** The value of {@code ukehi.security.dir}: a directory, {@link #OFF}, or nothing. */
public final class SecuritySetting
{
    /** No other word opens a member, because a template may turn a missing value into "null", "none" or "false". */
    public static final String OFF = "off";

    /** Tells an operator how to get the files of a member. */
    public static final String REMEDY = "Run \"ukehi certificates pki cluster:member\" once for the whole cluster, " +
        "and copy pki/cluster to each member";

    private SecuritySetting()
    {
    }

    /** Whether the operator has switched security off by name. */
    public static boolean isOff(final String value)
    {
        return OFF.equalsIgnoreCase(value);
    }

    /** Whether the value names a directory. */
    public static boolean isOn(final String value)
    {
        return !Strings.isEmpty(value) && !isOff(value);
    }
}
