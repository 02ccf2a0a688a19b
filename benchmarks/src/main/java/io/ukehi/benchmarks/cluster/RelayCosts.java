package io.ukehi.benchmarks.cluster;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.Header;
import io.ukehi.cli.UkehiTool;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.relay.CommandEncoder;
import io.ukehi.codecs.relay.ConfirmEncoder;
import io.ukehi.codecs.relay.DetachedDecoder;
import io.ukehi.codecs.relay.MessageHeaderDecoder;
import io.ukehi.codecs.relay.MessageHeaderEncoder;
import io.ukehi.codecs.relay.ReplyDecoder;
import io.ukehi.codecs.relay.ResumeEncoder;
import io.ukehi.codecs.relay.ResumedDecoder;
import io.ukehi.internal.cli.load.EchoStateMachine;
import io.ukehi.internal.cli.trial.ChildProcesses;
import io.ukehi.internal.os.Jvm;
import io.ukehi.internal.os.OwnDirectory;
import io.ukehi.log.Durability;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/**
 * {@code ukehi bench relay}: a program behind {@code ukehi relay} takes turns with a Java client. Both send numbered
 * commands by IPC to one member that does not sync. The relay has a process of its own, and its default settings.
 */
@Command(
    name = "relay",
    description = "Measures what the relay costs beside a Java client.",
    mixinStandardHelpOptions = true,
    showDefaultValues = true)
final class RelayCosts implements Callable<Integer>
{
    private static final int STREAM_ID = 9001;
    private static final long TURN_MS = 500;
    private static final UnsafeBuffer COMMAND = new UnsafeBuffer(new byte[64]);

    @Option(names = "--seconds", defaultValue = "40",
        description = "Seconds for the comparison of rates. That of latencies and the warm-up take half each.")
    private int seconds;

    @Override
    public Integer call() throws IOException
    {
        final Path directory = Files.createTempDirectory("ukehi-bench");
        final String memberDriver = CommonContext.generateRandomDirName();
        final String relayDriver = CommonContext.generateRandomDirName();
        try (LocalClusters clusters = new LocalClusters(directory);
            ChildProcesses relay = new ChildProcesses(directory))
        {
            clusters.launch(1, context -> context.stateMachine(new EchoStateMachine(false))
                .durability(Durability.ASYNC).aeronDirectoryName(memberDriver));
            relay.start(1, Jvm.likeThis().flags("-D" + ClientContext.AERON_DIR_PROP_NAME + "=" + memberDriver)
                .program(UkehiTool.class, "relay", "--sender", "relay", "--aeron-dir", relayDriver, "-e", "1=ipc"));
            try (UkehiClient client = UkehiClient.connect(new ClientContext().endpoints("1=ipc")
                .aeronDirectoryName(memberDriver).useDriverInvoker(true).sender("java"));
                Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(relayDriver)))
            {
                final ClosedLoop direct = new ClientLoop(client)
                {
                    @Override
                    long offer()
                    {
                        return client.offer(sentCount + 1, COMMAND, 0, COMMAND.capacity());
                    }
                };
                LocalClusters.compare("a relay", List.of(direct), List.of(new Program(aeron, relay)),
                    TimeUnit.SECONDS.toMillis(seconds), TURN_MS);
            }
        }
        finally
        {
            OwnDirectory.delete(directory);
        }
        return 0;
    }

    private static final class Program extends ClosedLoop implements FragmentHandler
    {
        private final UnsafeBuffer message = new UnsafeBuffer(new byte[128]);
        private final MessageHeaderEncoder headerOut = new MessageHeaderEncoder();
        private final MessageHeaderDecoder headerIn = new MessageHeaderDecoder();
        private final CommandEncoder command = new CommandEncoder();
        private final ConfirmEncoder confirm = new ConfirmEncoder();
        private final ChildProcesses relay;
        private final Publication control;
        private final Publication commands;
        private final Subscription replies;
        private boolean isResumed;
        /** Null until the relay has detached this program. */
        private String failure;

        Program(final Aeron aeron, final ChildProcesses relay)
        {
            this.relay = relay;
            control = aeron.addExclusivePublication("aeron:ipc", STREAM_ID);
            commands = aeron.addExclusivePublication("aeron:ipc", STREAM_ID);
            replies = aeron.addSubscription("aeron:ipc?session-id=" + control.sessionId(), STREAM_ID + 1);
            final ResumeEncoder resume = new ResumeEncoder().wrapAndApplyHeader(message, 0, headerOut)
                .handledNumber(0).commandSessionId(commands.sessionId());
            while (control.offer(message, 0, resume.limit()) < 0)
            {
                relay.checkRunning();
            }
        }

        @Override
        long offer()
        {
            command.wrapAndApplyHeader(message, 0, headerOut)
                .number(sentCount + 1).putBytes(COMMAND, 0, COMMAND.capacity());
            return isResumed ? commands.offer(message, 0, command.limit()) : 0;
        }

        @Override
        void poll()
        {
            if (null != failure || !control.isConnected())
            {
                throw new IllegalStateException("the relay has ended: " + failure + "\n" + relay.output(1));
            }
            if (0 == replies.poll(this, 256))
            {
                Thread.yield();
                return;
            }
            control.offer(
                message, 0, confirm.wrapAndApplyHeader(message, 0, headerOut).handledNumber(endedCount).limit());
        }

        @Override
        public void onFragment(final DirectBuffer buffer, final int offset, final int length, final Header header)
        {
            final int templateId = headerIn.wrap(buffer, offset).templateId();
            endedCount += ReplyDecoder.TEMPLATE_ID == templateId ? 1 : 0;
            isResumed |= ResumedDecoder.TEMPLATE_ID == templateId;
            if (DetachedDecoder.TEMPLATE_ID == templateId)
            {
                failure = new DetachedDecoder().wrapAndApplyHeader(buffer, offset, headerIn).text();
            }
        }
    }
}
