package io.ukehi.node;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.logbuffer.Header;
import io.ukehi.Await;
import io.ukehi.codecs.client.CommandEncoder;
import io.ukehi.codecs.client.CommandKind;
import io.ukehi.codecs.client.CommandRecordEncoder;
import io.ukehi.codecs.client.ConnectEncoder;
import io.ukehi.codecs.client.ConnectReplyDecoder;
import io.ukehi.codecs.client.MessageHeaderDecoder;
import io.ukehi.codecs.client.MessageHeaderEncoder;
import io.ukehi.codecs.client.OpenSessionEncoder;
import io.ukehi.codecs.client.SessionOpenedDecoder;
import io.ukehi.codecs.client.SourceKind;
import io.ukehi.codecs.client.SubscribeEncoder;
import io.ukehi.internal.aeron.TestDrivers;
import io.ukehi.internal.aeron.stream.MessageSeal;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.transport.ClientFrontendConfig;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import static io.ukehi.Await.polling;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A client that knows the protocol and abuses it. It has its own media driver, listens on a few streams of one channel,
 * and sends any message with any identity.
 */
final class HostileClient implements AutoCloseable
{
    /** Streams that it listens on; messages may name any other. */
    static final int STREAMS = 64;

    private static final int COMMAND_LENGTH = 64;
    private static final int FIRST_STREAM_ID = 5_000;
    private static final int HEAD_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH;

    private final MediaDriver driver;
    private final Aeron aeron;
    private final ExclusivePublication publication;
    private final List<Subscription> subscriptions = new ArrayList<>();
    private final String channel;
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[4096]);
    private final UnsafeBuffer wrapped = new UnsafeBuffer(new byte[0]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final ConnectEncoder connect = new ConnectEncoder();
    private final OpenSessionEncoder openSession = new OpenSessionEncoder();
    private final CommandEncoder command = new CommandEncoder();
    private final CommandRecordEncoder record = new CommandRecordEncoder();
    private final SubscribeEncoder subscribe = new SubscribeEncoder();
    private final MessageSeal seal = new MessageSeal();
    private long connectReplies;
    private long sessionId;
    private long heard;

    HostileClient(final String endpoint) throws Exception
    {
        // Where drivers have their files, in memory: on the nodes' disk it would hold up their logs.
        driver = MediaDriver.launch(
            TestDrivers.context(CommonContext.generateRandomDirName()).termBufferSparseFile(true));
        aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()));
        channel = "aeron:udp?endpoint=localhost:" + FreePorts.pick(1)[0];
        for (int i = 0; i < STREAMS; i++)
        {
            subscriptions.add(aeron.addSubscription(channel, FIRST_STREAM_ID + i));
        }
        publication = aeron.addExclusivePublication(
            "aeron:udp?term-length=1m|endpoint=" + endpoint, ClientFrontendConfig.INGRESS_STREAM_ID);
        Await.await(publication::isConnected);
    }

    /** Sends bytes as they are. */
    void send(final byte[] message)
    {
        wrapped.wrap(message);
        send(wrapped, message.length);
    }

    private void send(final DirectBuffer message, final int length)
    {
        final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        long result;
        while ((result = publication.offer(message, 0, length)) < 0)
        {
            assertTrue(Publication.CLOSED != result && System.nanoTime() - deadlineNs < 0, "the node reads nothing");
            LockSupport.parkNanos(20_000);
        }
    }

    /** Connects under a name, to be answered on one of its streams by number, or on one that it does not listen on. */
    void connect(final long name, final int stream)
    {
        connect.wrapAndApplyHeader(buffer, 0, header)
            .groupId(0)
            .clusterId(Intruder.CLUSTER_ID)
            .clientId(name)
            .correlationId(1)
            .responseStreamId(FIRST_STREAM_ID + stream)
            .responseChannel(channel);
        sealAndSend(connect.limit());
    }

    /** Connects under a name and opens a session: its id. */
    long openSession(final long name)
    {
        final long before = connectReplies;
        connect(name, 0);
        Await.await(polling(this::poll, () -> connectReplies > before));
        sessionId = 0;
        openSession.wrapAndApplyHeader(buffer, 0, header).groupId(0).clusterId(Intruder.CLUSTER_ID).clientId(name);
        sealAndSend(openSession.limit());
        Await.await(polling(this::poll, () -> 0 != sessionId));
        return sessionId;
    }

    void command(final long name, final long session, final long sequence, final long firstUnanswered)
    {
        command.wrapAndApplyHeader(buffer, 0, header).groupId(0).clusterId(Intruder.CLUSTER_ID).clientId(name)
            .padding(0);
        final int at = command.limit();
        record.wrap(buffer, at)
            .length(3 * Long.BYTES + COMMAND_LENGTH)
            .kind(CommandKind.PLAIN)
            .more(0)
            .sessionId(session)
            .sequence(sequence)
            .firstUnanswered(firstUnanswered);
        buffer.setMemory(at + CommandRecordEncoder.BLOCK_LENGTH, COMMAND_LENGTH, (byte)1);
        sealAndSend(at + CommandRecordEncoder.BLOCK_LENGTH + COMMAND_LENGTH);
    }

    /** Subscribes to the log, or to a source that does not exist. */
    void subscribe(final long name, final long subscriptionId, final long position, final long credit)
    {
        subscribe.wrapAndApplyHeader(buffer, 0, header)
            .groupId(0)
            .clusterId(Intruder.CLUSTER_ID)
            .clientId(name)
            .subscriptionId(subscriptionId)
            .position(position)
            .credit(credit)
            .source(0 == subscriptionId % 5 ? SourceKind.NULL_VAL : SourceKind.LOG);
        sealAndSend(subscribe.limit());
    }

    private void sealAndSend(final int length)
    {
        seal.seal(buffer, 0, length);
        send(buffer, length);
    }

    /** Reads what it is told. */
    int poll()
    {
        int count = 0;
        for (int i = 0; i < STREAMS; i++)
        {
            count += subscriptions.get(i).poll(this::onMessage, 10);
        }
        return count;
    }

    /** Messages that it was told. */
    long heard()
    {
        return heard;
    }

    private void onMessage(final DirectBuffer message, final int offset, final int length, final Header ignored)
    {
        heard++;
        headerDecoder.wrap(message, offset);
        if (ConnectReplyDecoder.TEMPLATE_ID == headerDecoder.templateId())
        {
            connectReplies++;
        }
        else if (SessionOpenedDecoder.TEMPLATE_ID == headerDecoder.templateId())
        {
            sessionId = new SessionOpenedDecoder()
                .wrap(message, offset + HEAD_LENGTH, headerDecoder.blockLength(), headerDecoder.version())
                .sessionId();
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(aeron, driver);
    }
}
