package io.ukehi.internal.raft;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** What an operator would be told, as short lines. */
public final class RecordingOperator implements ClusterListener
{
    public final List<String> heard = new ArrayList<>();
    public final List<String> limits = new ArrayList<>();

    @Override
    public void onAwaited(final int[] silentIds, final int[] differentIds)
    {
        heard.add("awaited " + Arrays.toString(silentIds) + " " + Arrays.toString(differentIds));
    }

    @Override
    public void onClusterFound(final int fromId, final long identity, final String address)
    {
        heard.add("found " + identity + " by " + fromId + " at " + address);
    }

    @Override
    public void onForeignCluster(final int fromId, final long identity, final String address)
    {
        heard.add("foreign " + identity + " of " + fromId + " at " + address);
    }

    @Override
    public void onClaimed(final int memberId, final String address, final String otherAddress)
    {
        heard.add("claimed " + memberId + " at " + address + " and " + otherAddress);
    }

    @Override
    public void onOlderCopy(final int fromId)
    {
        heard.add("older copy by " + fromId);
    }

    @Override
    public void onForked(final int memberId, final long index)
    {
        heard.add("forked " + memberId + " since " + index);
    }

    @Override
    public void onClockDifference(final int memberId, final long differenceNs)
    {
        heard.add("clock of " + memberId + " by " + differenceNs);
    }

    @Override
    public void onCommandLengthDifference(final int memberId, final int maxLength, final int ownLength)
    {
        heard.add("commands of " + memberId + " up to " + maxLength + ", not " + ownLength);
    }

    @Override
    public void onTooSmall(final int memberId, final String lack)
    {
        limits.add(memberId + " " + lack);
    }

    @Override
    public void onLimit(final String text, final boolean isLow)
    {
        limits.add((isLow ? "low: " : "") + text);
    }

    @Override
    public void onVotersAwaited(final int[] ids, final long timeoutNs)
    {
        heard.add("witnesses " + Arrays.toString(ids) + " for " + timeoutNs);
    }
}
