package io.ukehi.internal.cli.trial;

import io.ukehi.client.ClusterStatus;
import io.ukehi.client.MemberStatus;
import io.ukehi.client.UkehiClient;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvEntry;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Checks at the end that the cluster holds every acknowledged write, and that all members are equal. */
public record DemoVerifier(UkehiClient client)
{
    private static final int SCAN_LIMIT = 4096;
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);

    /** Reads all that the store holds, and compares it with what was written. */
    public void readAll(final DemoWrites writes)
    {
        final KvClient store = new KvClient(client);
        String from = "w";
        List<KvEntry> entries = store.scan(from, "x", SCAN_LIMIT);
        while (!entries.isEmpty())
        {
            entries.forEach(entry -> writes.onFound(entry.key(), entry.value()));
            from = new String(entries.getLast().key(), StandardCharsets.US_ASCII) + '\0';
            entries = store.scan(from, "x", SCAN_LIMIT);
        }
    }

    /** Waits until all members have applied the same entries, or for the timeout; returns their last status. */
    public ClusterStatus awaitEqual()
    {
        final long deadlineNs = System.nanoTime() + TIMEOUT_NS;
        ClusterStatus status = client.clusterStatus(Duration.ofSeconds(2));
        while (!isEven(status) && System.nanoTime() - deadlineNs < 0)
        {
            status = client.clusterStatus(Duration.ofSeconds(2));
        }
        return status;
    }

    private static boolean isEven(final ClusterStatus status)
    {
        final MemberStatus first = status.members().isEmpty() ? null : status.members().getFirst();
        return status.silent().isEmpty() && null != first && status.members().stream().allMatch(
            member -> member.appliedIndex() == first.appliedIndex() && member.commitIndex() == first.commitIndex());
    }

    public static boolean hasEqualDigests(final ClusterStatus status)
    {
        final MemberStatus first = status.members().isEmpty() ? null : status.members().getFirst();
        return isEven(status) && status.members().stream().allMatch(
            member -> member.stateDigest() == first.stateDigest());
    }
}
