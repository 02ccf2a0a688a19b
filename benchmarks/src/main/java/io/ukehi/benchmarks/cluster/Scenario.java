package io.ukehi.benchmarks.cluster;

import io.ukehi.log.Durability;

/**
 * One question that every system is asked.
 *
 * @param layout      of the drivers.
 * @param durability  of the logs.
 * @param disk        the model of each member's disk; null for the real disks.
 * @param length      of a command in bytes.
 * @param outstanding commands in flight; 0 where a rate is given.
 * @param perSecond   commands due each second, 0 where there is no rate.
 */
record Scenario(
    ClusterSettings.Layout layout, Durability durability, DiskModel disk, int length, int outstanding, long perSecond)
{
    String title()
    {
        final String driver = ClusterSettings.Layout.ONE == layout ? "one driver" : "a driver per node";
        final String synced =
            (Durability.ASYNC == durability ? "unsynced" : "synced") + (null == disk ? "" : ", " + disk.title());
        return driver + ", " + synced + ", " + length + " B" + (perSecond + outstanding > 0 ? ", " + load() : "");
    }

    String load()
    {
        return perSecond > 0 ? perSecond + "/s" : outstanding + " outstanding";
    }
}
