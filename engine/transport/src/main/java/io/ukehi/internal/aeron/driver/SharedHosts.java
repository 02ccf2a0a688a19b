package io.ukehi.internal.aeron.driver;

import io.ukehi.internal.shm.DriverDirectory;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.agrona.concurrent.status.CountersReader;

/**
 * The media drivers that the clients of this process share. A driver starts with its first client, and ends with its
 * last. A client that finds no driver with room launches a further one, so sharing sets no limit. Any thread.
 */
final class SharedHosts
{
    /** The most links between clients and the members in their settings. Each link needs ten counters. */
    static final int MAX_LINKS = 384;

    /** That is also enough if the most clients know only three members of seven, and learn of the others. */
    static final int COUNTERS_LENGTH = 10 * 1024 * CountersReader.COUNTER_LENGTH;

    private static final int LEAST_MEMBERS = 3;

    /** In the order of their launches, with the {@link ClientDriver.Sharing#kind()} of their clients. */
    private static final Map<DriverHost, Object> HOSTS = new LinkedHashMap<>();

    private SharedHosts()
    {
    }

    /** Clients that come during a launch wait for it, so that they do not launch a driver each. */
    static synchronized DriverHost join(
        final ClientDriver client, final ClientDriver.Sharing sharing, final Supplier<DriverHost> launcher)
    {
        final DriverHost host = HOSTS.entrySet().stream().filter(entry -> sharing.kind().equals(entry.getValue()))
            .map(Map.Entry::getKey).filter(running -> hasRoom(running, sharing)).findFirst().orElseGet(launcher);
        HOSTS.put(host, sharing.kind());
        host.add(client);
        return host;
    }

    private static boolean hasRoom(final DriverHost host, final ClientDriver.Sharing sharing)
    {
        // Clients with one stream would get each other's replies, and the slowest would hold up the others.
        return (host.clientCount() + 1) * Math.max(LEAST_MEMBERS, sharing.memberCount()) <= MAX_LINKS &&
            !host.hasReplyStream(sharing.replyStreamId()) && !host.threads.hasEnded() && host.driver.files.areThere() &&
            DriverDirectory.usableLength(host.driver.directoryName()) >= ClientDriver.NEEDED_LENGTH &&
            isHalfFree(host.driver.files.counters()) && host.isSecurityShareable();
    }

    /** The streams of closed clients keep their counters for some seconds. */
    private static boolean isHalfFree(final CountersReader counters)
    {
        final int[] usedCount = {0};
        counters.forEach((id, typeId, key, label) -> usedCount[0]++);
        return 2 * usedCount[0] < counters.maxCounterId();
    }

    /** The driver sends what the client has said last, and ends if that was its last client. */
    static void leave(final ClientDriver client, final DriverHost host)
    {
        if (remove(client, host))
        {
            host.close();
        }
        else
        {
            host.awaitCycle();
        }
    }

    private static synchronized boolean remove(final ClientDriver client, final DriverHost host)
    {
        host.remove(client);
        return 0 == host.clientCount() && null != HOSTS.remove(host);
    }
}
