package io.ukehi.internal.node.cycle;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.KeyTerms;
import io.ukehi.internal.transport.PeerEndpoint;
import io.ukehi.node.MemberAddress;
import io.ukehi.node.Membership;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The JVM links the {@code equals} method of a record at its first call, which can take milliseconds. So the launching
 * thread makes that call for each record that the duty cycle compares.
 */
public final class RecordLinkage
{
    private RecordLinkage()
    {
    }

    public static void link()
    {
        compare(() -> Configuration.of(new int[]{1}, new int[0], Map.of(1, "host")).withRulesVersion(1));
        compare(() -> new KeyTerms(1, 1));
        compare(() -> new PeerEndpoint(1, "host", 1));
        compare(() -> new Membership(List.of(new MemberAddress(1, "host", 1, 2)), List.of()));
    }

    /** The objects are equal but not the same, so that the comparison reaches the records within them. */
    private static void compare(final Supplier<Object> sample)
    {
        Invariant.check(sample.get().equals(sample.get()), "samples with the same values are equal");
    }
}
