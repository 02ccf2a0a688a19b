package io.ukehi.cli;

import io.ukehi.client.ClientContext;
import io.ukehi.client.ClusterStatus;
import io.ukehi.client.UkehiClient;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;

/** Asks all members for their status: over HTTP if all answer there, because a client takes longer to open. */
final class StatusSource implements AutoCloseable
{
    /** Ids of the members whose disk was full at the last read. They say so only over HTTP. */
    final List<Integer> fullDisks = new ArrayList<>();
    private final ClientContext context;
    private final long timeoutNs;
    private UkehiClient client;

    StatusSource(final ClientContext context, final long timeoutNs)
    {
        this.context = context;
        this.timeoutNs = timeoutNs;
    }

    ClusterStatus read()
    {
        fullDisks.clear();
        final ClusterStatus status = HttpStatus.of(context, timeoutNs, fullDisks);
        if (null != status)
        {
            return status;
        }
        client = null == client ? UkehiClient.openForQueries(context) : client;
        return client.clusterStatus(timeoutNs);
    }

    @Override
    public void close()
    {
        CloseHelper.close(client);
    }
}
