package io.ukehi.benchmarks.cluster;

import java.util.Arrays;

/** A member in a process of its own, until it is killed or its parent has ended. */
final class MemberMain
{
    private MemberMain()
    {
    }

    public static void main(final String[] args) throws Exception
    {
        NodeLogs.showOnlyProblems();
        Drivers.setProperties(true);
        final EchoSystem system = Systems.compared(args[0]);
        final int memberId = Integer.parseInt(args[1]);
        system.launchMember(ClusterSettings.parse(Arrays.asList(args).subList(2, args.length)), memberId);
        System.in.readAllBytes();
        Runtime.getRuntime().halt(0);
    }
}
