package io.ukehi.benchmarks.cluster;

import io.ukehi.benchmarks.Launcher;
import io.ukehi.internal.cli.load.EchoClient;
import io.ukehi.internal.client.link.Member;
import io.ukehi.node.NodeContext;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** Ukehi as an operator runs it: each member is {@code ukehi node --echo}, with the launcher's flags and AOT cache. */
final class NodeSystem implements EchoSystem
{
    static final String TITLE = "ukehi-node";

    private final UkehiSystem embedded = new UkehiSystem(TITLE, Threading.NODE_THREAD);
    private final Launcher launcher = new Launcher(Path.of(System.getProperty(Launcher.PROPERTY, "./ukehi")));

    @Override
    public String title()
    {
        return TITLE;
    }

    @Override
    public boolean needsProcesses()
    {
        return true;
    }

    @Override
    public ProcessBuilder memberProcess(final ClusterSettings settings, final int memberId) throws IOException
    {
        if (1 == memberId)
        {
            launcher.prepare();
        }
        final NodeContext context = UkehiSystem.commonContext(settings, TITLE, memberId);
        final ProcessBuilder builder = launcher.node("--echo");
        final Map<String, String> environment = builder.environment();
        environment.put("UKEHI_MEMBER_ID", Integer.toString(memberId));
        environment.put("UKEHI_MEMBERS", context.members());
        environment.put("UKEHI_DATA_DIR", context.dataDirectoryName());
        environment.put("UKEHI_DURABILITY", settings.durability().name());
        environment.put("UKEHI_AERON_DIR", settings.driverDirectory(memberId));
        if (null != settings.idle())
        {
            environment.put("UKEHI_IDLE_STRATEGY", settings.idle().name());
        }
        if (settings.electionTimeoutMs() > 0)
        {
            environment.put("UKEHI_ELECTION_TIMEOUT_MIN", context.electionTimeoutMinNs() + "ns");
            environment.put("UKEHI_ELECTION_TIMEOUT_MAX", context.electionTimeoutMaxNs() + "ns");
            environment.put("UKEHI_HEARTBEAT_INTERVAL", context.heartbeatIntervalNs() + "ns");
        }
        return builder;
    }

    @Override
    public Member launchMember(final ClusterSettings settings, final int memberId)
    {
        throw new UnsupportedOperationException("the launcher starts the members of " + TITLE);
    }

    @Override
    public EchoClient connect(final ClusterSettings settings)
    {
        return embedded.connect(settings);
    }
}
