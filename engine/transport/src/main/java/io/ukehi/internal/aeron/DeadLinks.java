package io.ukehi.internal.aeron;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Aeron passes on the bare words of the operating system when a link is down or narrow. This explains them. */
public final class DeadLinks
{
    private static final Pattern REASON = Pattern.compile("Network is (unreachable|down)|No route to host");
    private static final Pattern ADDRESS = Pattern.compile("(?:datagram to /?|endpoint=)([^\\s,|]+)");

    private DeadLinks()
    {
    }

    /** Returns any other error as it is. The result has no cause, because a stack trace would add nothing. */
    public static Throwable explain(final Throwable error)
    {
        final String text = String.valueOf(error.getMessage());
        if (text.endsWith("Message too long"))
        {
            return new IllegalStateException("a router has refused a datagram as too long, so long datagrams travel " +
                "in IP fragments, which is slower. Raise the MTU of the path, or lower -Daeron.mtu.length");
        }
        final Matcher reason = REASON.matcher(text);
        if (!reason.find())
        {
            return error;
        }
        final Matcher address = ADDRESS.matcher(text);
        return new IllegalStateException("this machine cannot send to " +
            (address.find() ? address.group(1) : "a member or client") + " (" + reason.group() +
            "): check its network link and its routes" + (null == reason.group(1) ?
            ", and that the other machine runs and its firewall accepts the port" : "") + ". Ukehi keeps trying");
    }
}
