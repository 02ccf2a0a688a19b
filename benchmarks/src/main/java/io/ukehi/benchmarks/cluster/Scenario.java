package io.ukehi.benchmarks.cluster;

import io.ukehi.log.Durability;
import java.math.BigDecimal;

/**
 * One question that every system is asked.
 *
 * @param layout      of the drivers.
 * @param durability  of the logs.
 * @param disk        the model of each member's disk; null for the real disks.
 * @param length      of a command in bytes.
 * @param outstanding commands in flight; 0 where a rate is given.
 * @param perSecond   commands due each second, 0 where there is no rate.
 * @param lossPercent of the datagrams that the network drops.
 */
record Scenario(
    ClusterSettings.Layout layout,
    Durability durability,
    DiskModel disk,
    int length,
    int outstanding,
    long perSecond,
    double lossPercent)
{
    String title()
    {
        final String driver = ClusterSettings.Layout.ONE == layout ? "one driver" : "a driver per node";
        final String synced =
            (Durability.ASYNC == durability ? "unsynced" : "synced") + (null == disk ? "" : ", " + disk.title());
        return driver + ", " + synced + ", " + length + " B" + (lossPercent > 0 ? ", " + loss() + " % lost" : "") +
            (perSecond + outstanding > 0 ? ", " + load() : "");
    }

    /** The same question without a load. */
    Scenario group()
    {
        return new Scenario(layout, durability, disk, length, 0, 0, lossPercent);
    }

    String loss()
    {
        return BigDecimal.valueOf(lossPercent).stripTrailingZeros().toPlainString();
    }

    String load()
    {
        return perSecond > 0 ? perSecond + "/s" : outstanding + " outstanding";
    }
}
