package io.ukehi.internal.cli.bridge;

import io.aeron.cluster.client.AeronCluster;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.SleepingMillisIdleStrategy;

/** A program that knows only Aeron Cluster. It asks for a snapshot, and sends until its session ends. */
final class TallyClient
{
    private TallyClient()
    {
    }

    /** @param args the ingress endpoints, and a directory for the media driver. */
    public static void main(final String[] args)
    {
        try (MediaDriver driver = MediaDriver.launch(new MediaDriver.Context().threadingMode(ThreadingMode.SHARED)
            .aeronDirectoryName(args[1] + "/" + ProcessHandle.current().pid()).termBufferSparseFile(true)
            .sharedIdleStrategy(new SleepingMillisIdleStrategy(1)).publicationTermBufferLength(64 * 1024));
            AeronCluster cluster = AeronCluster.connect(new AeronCluster.Context()
                .aeronDirectoryName(driver.aeronDirectoryName()).ingressChannel("aeron:udp").ingressEndpoints(args[0])
                .egressChannel("aeron:udp?endpoint=localhost:0").messageTimeoutNs(30_000_000_000L)
                .egressListener((session, time, buffer, offset, length, header) -> {})))
        {
            cluster.sendAdminRequestToTakeASnapshot(1);
            while (!cluster.isClosed())
            {
                cluster.offer(Tally.ascii("add"), 0, 3);
                cluster.pollEgress();
                LockSupport.parkNanos(5_000_000);
            }
        }
    }
}
