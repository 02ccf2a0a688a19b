package io.ukehi.internal.client;

import io.aeron.Publication;

/** Why a command or a query was not accepted. {@code UkehiClient} publishes and explains these values. */
public final class ResultCodes
{
    public static final long NOT_CONNECTED = Publication.NOT_CONNECTED;
    public static final long BACK_PRESSURED = Publication.BACK_PRESSURED;
    public static final long CLOSED = Publication.CLOSED;
    public static final long MESSAGE_TOO_LARGE = -6;
    public static final long SESSION_LIMIT = -7;
    public static final long NO_LEADER = -8;
    public static final long TWO_CLUSTERS = -9;
    public static final long UNSUPPORTED = -10;
    public static final long NAME_LOST = -11;

    private ResultCodes()
    {
    }
}
