package io.ukehi.benchmarks.cluster;

import io.ukehi.cli.UkehiTool;
import io.ukehi.client.ClientContext;
import io.ukehi.internal.cli.load.EchoClient;
import io.ukehi.internal.cli.load.EchoListener;
import io.ukehi.internal.os.Jvm;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/** A program behind {@code ukehi relay}, which is a process of its own and reaches the leader by IPC. */
record RelaySystem(String title) implements EchoSystem
{
    static final String TITLE = "ukehi-relay";

    @Override
    public boolean needsFirstAsLeader()
    {
        return true;
    }

    @Override
    public Member launchMember(final ClusterSettings settings, final int memberId)
    {
        return new UkehiSystem(title, threading()).launchMember(settings, memberId);
    }

    @Override
    public EchoClient connect(final ClusterSettings settings)
    {
        final ClientContext context = new UkehiSystem(title, threading()).writerContext(settings);
        final String driver = settings.driverDirectory(0);
        final ProcessBuilder relay = Jvm.likeThis()
            .flags("-D" + ClientContext.AERON_DIR_PROP_NAME + "=" + settings.driverDirectory(1))
            .program(UkehiTool.class, "relay", "--sender", "bench", "--aeron-dir", driver,
            "-e", UkehiSystem.withIpcToFirst(context.endpoints()));
        return new LeaderWatch(context, () -> new Program(relay, settings, driver));
    }

    private static final class Program implements EchoClient, RelayLink.Listener
    {
        private final RelayLink link;
        private EchoListener listener;

        Program(final ProcessBuilder relay, final ClusterSettings settings, final String driver)
        {
            link = new RelayLink(relay, settings.directories().getFirst(), driver, this);
        }

        @Override
        public boolean offer(final DirectBuffer buffer, final int offset, final int length)
        {
            return link.offerCommand(buffer, offset, length) > 0;
        }

        @Override
        public int poll(final EchoListener echoListener)
        {
            listener = echoListener;
            return link.poll();
        }

        @Override
        public void onReply(final DirectBuffer bytes)
        {
            listener.onEcho(bytes.getLong(0, ByteOrder.LITTLE_ENDIAN));
        }

        /** The relay does not tell it. */
        @Override
        public int leaderId()
        {
            return -1;
        }

        @Override
        public void close()
        {
            link.close();
        }
    }
}
