package io.ukehi.internal.client;

/** The counters that the parts of a client raise. {@code ClientStats} publishes and explains them. */
public final class ClientCounts
{
    public long malformed;
    public long badChecksum;
    public long foreign;
    public long late;
    public long searches;
    public long connects;
    public long sessions;
    public long sessionsLost;
    public long sessionsShutOut;
    public long accepted;
    public long timeouts;
    public long resent;
    public long driversLost;
}
