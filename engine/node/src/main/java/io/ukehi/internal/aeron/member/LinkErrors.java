package io.ukehi.internal.aeron.member;

import io.ukehi.internal.aeron.DeadLinks;
import io.ukehi.internal.report.ErrorLog;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;

/**
 * Filters repeated errors of links. The media driver and its client repeat such an error once a second for each stream.
 * This class reports it once, and again if it returns after a pause; repetitions in between are only counted. An
 * unknown host name counts as one error, also if driver and client both report it. Any thread.
 */
public final class LinkErrors implements ErrorHandler
{
    static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(60);

    private static final int MAX_KINDS = 1000;
    private static final Pattern UNRESOLVED = Pattern.compile("unresolved - \\w+=([^\\s,]+)");
    /** The driver reports this for each attempt of a client above its limit of streams. */
    private static final String STREAM_LIMIT = "exceeded session limit";
    /** Ids and times, which differ from one repetition to the next. */
    private static final Pattern NUMBERS = Pattern.compile("[0-9]+");

    private final ErrorLog errors;
    private final NanoClock clock;
    private final ConcurrentHashMap<String, Long> lastNs = new ConcurrentHashMap<>();

    public LinkErrors(final ErrorLog errors, final NanoClock clock)
    {
        this.errors = errors;
        this.clock = clock;
    }

    @Override
    public void onError(final Throwable error)
    {
        final String text = String.valueOf(error.getMessage());
        final Matcher unresolved = UNRESOLVED.matcher(text);
        final boolean isUnresolved = unresolved.find();
        final String kind = isUnresolved ?
            unresolved.group(1) : error.getClass().getName() + NUMBERS.matcher(text).replaceAll("");
        if (lastNs.size() >= MAX_KINDS)
        {
            lastNs.clear();
        }
        final long nowNs = clock.nanoTime();
        final Long last = lastNs.put(kind, nowNs);
        if (null != last && nowNs - last <= PAUSE_NS)
        {
            errors.add(error.getClass());
        }
        else if (isUnresolved)
        {
            errors.onError(new IllegalStateException("the host name in " + kind + " is not known. It is looked up " +
                "again until it is. If this lasts, correct the name in the settings or in DNS", error));
        }
        else if (text.contains(STREAM_LIMIT))
        {
            errors.onError(new IllegalStateException("more clients try to connect than this process may have files " +
                "and sockets open for. Raise the limit (ulimit -n, or LimitNOFILE of systemd)", error));
        }
        else
        {
            errors.onError(DeadLinks.explain(error));
        }
    }
}
