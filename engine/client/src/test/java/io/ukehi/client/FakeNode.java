package io.ukehi.client;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.Header;
import io.ukehi.codecs.client.AdminCode;
import io.ukehi.codecs.client.AdminReplyEncoder;
import io.ukehi.codecs.client.AdminRequestDecoder;
import io.ukehi.codecs.client.Availability;
import io.ukehi.codecs.client.CloseDecoder;
import io.ukehi.codecs.client.CloseEncoder;
import io.ukehi.codecs.client.CommandDecoder;
import io.ukehi.codecs.client.CommandRecordDecoder;
import io.ukehi.codecs.client.ConfirmDecoder;
import io.ukehi.codecs.client.ConnectCode;
import io.ukehi.codecs.client.ConnectDecoder;
import io.ukehi.codecs.client.ConnectReplyEncoder;
import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.KeepAliveDecoder;
import io.ukehi.codecs.client.KeepAliveEncoder;
import io.ukehi.codecs.client.MembersEncoder;
import io.ukehi.codecs.client.MessageHeaderDecoder;
import io.ukehi.codecs.client.MessageHeaderEncoder;
import io.ukehi.codecs.client.NodeRole;
import io.ukehi.codecs.client.OpenSessionDecoder;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.QueryDecoder;
import io.ukehi.codecs.client.QueryFollowUpDecoder;
import io.ukehi.codecs.client.QueryReplyEncoder;
import io.ukehi.codecs.client.RedirectEncoder;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.codecs.client.ReplyEncoder;
import io.ukehi.codecs.client.ReplyRecordEncoder;
import io.ukehi.codecs.client.SessionOpenedEncoder;
import io.ukehi.codecs.client.SourceKind;
import io.ukehi.codecs.client.StatusReplyEncoder;
import io.ukehi.codecs.client.StatusRequestDecoder;
import io.ukehi.codecs.client.StreamCode;
import io.ukehi.codecs.client.StreamDataEncoder;
import io.ukehi.codecs.client.SubscribeDecoder;
import io.ukehi.internal.aeron.stream.AsyncPublication;
import io.ukehi.internal.aeron.stream.MessageSeal;
import io.ukehi.internal.bounded.BufferPool;
import io.ukehi.internal.connection.MessageAssembler;
import io.ukehi.internal.os.DirectBuffers;
import io.ukehi.internal.protocol.Block;
import io.ukehi.internal.protocol.CommandLength;
import io.ukehi.internal.shm.DriverCounters;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The client's side of a node, told by a test what to answer. Serves one client at a time and does something only when
 * it is stepped.
 */
public final class FakeNode implements AutoCloseable
{
    /** What a test has a node do with a command. */
    public interface CommandHandler
    {
        void onCommand(FakeNode node, long correlationId, DirectBuffer buffer, int offset, int length);
    }

    /** Answers a command with its own bytes, at an index that is its correlation id. */
    public static final CommandHandler ECHO = (node, correlationId, buffer, offset, length) ->
        node.reply(correlationId, ReplyCode.COMMITTED, correlationId, 1000 + correlationId, buffer, offset, length);

    /** Takes a command and says nothing. */
    public static final CommandHandler SILENT = (node, correlationId, buffer, offset, length) ->
    {
    };

    /** What a test has a node do with a query. */
    public interface QueryHandler
    {
        void onQuery(FakeNode node, long correlationId, DirectBuffer buffer, int offset, int length);
    }

    private static final long SESSION_ID = 500;
    long sessionId = SESSION_ID;
    private long sessionOwner;

    public final int nodeId;
    /** The id that it gives in its answer to a Connect. */
    int answeredId;
    /** Answers with the query itself, at index 77. */
    public QueryHandler queryHandler = (node, correlationId, bytes, offset, length) ->
        node.answer(correlationId, QueryCode.ANSWERED, 77, bytes, offset, length);
    /** Null if the answer is lost. */
    public AdminCode adminCode = AdminCode.STARTED;
    public String adminText = "";
    public final List<String> operations = new ArrayList<>();
    /** What happens when an operator has asked for something, before the answer. */
    public Runnable onOperation = () ->
    {
    };
    /** What each query wanted to see. */
    public final List<Consistency> queries = new ArrayList<>();
    public final List<Long> commands = new ArrayList<>();
    public CommandHandler handler = ECHO;
    public ConnectCode connectCode = ConnectCode.REDIRECT;
    public int leaderId = -1;
    public long term = 1;
    /** Of its cluster. */
    public long identity;
    public long timerCause;
    public long parent;
    /** Members that it has heard from another cluster. */
    public int foreignMembers;
    /** Members that the client has told of in its last Connect. */
    public int endpointCount;
    /** Of the protocol. With another one than the client's, the client must refuse its messages. */
    public int version = MessageHeaderEncoder.SCHEMA_VERSION;
    public int maxCommandLength = 1024 * 1024;
    /** How it answers the question for a session; null for not at all. */
    public ConnectCode sessionCode = ConnectCode.OK;
    public int window = 64 * 1024;
    public int openCount;
    /** Whether it has ended its client's session. */
    public boolean hasEndedSession;
    public long sessionTimeoutNs = 10_000_000_000L;
    public int connectCount;
    /** Questions for its status that it forgets, since another one came before it could answer. */
    public int statusesToReplace;
    /** Connects that it has no time for. */
    public int connectsToIgnore;
    /** Of all messages that it has read. */
    public final Set<Integer> templates = new HashSet<>();
    public int closeCount;
    public int subscribeCount;
    public int keepAliveCount;
    public int commandMessageCount;
    public long clientId;
    /** Whether it reads and says nothing. */
    public boolean isSilent;
    /** Whether it does not even read. */
    public boolean isStopped;

    private final Aeron aeron;
    private final Subscription udp;
    private final Subscription ipc;
    private final MessageAssembler messages = new MessageAssembler(
        new Messages(), image -> true, new BufferPool(Long.MAX_VALUE), CommandLength.MAX_MESSAGE, Long.MAX_VALUE);
    private final ControlledFragmentHandler fragments = this::onFragment;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final ConnectDecoder connect = new ConnectDecoder();
    private final CommandDecoder command = new CommandDecoder();
    private final QueryDecoder query = new QueryDecoder();
    private final StatusRequestDecoder statusRequest = new StatusRequestDecoder();
    private final ReplyEncoder reply = new ReplyEncoder();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final MessageSeal seal = new MessageSeal();
    private final ArrayDeque<byte[]> unsent = new ArrayDeque<>();
    private ExclusivePublication publication;
    private long clusterId;
    private int groupId;
    private long connectId;

    FakeNode(final Aeron aeron, final int nodeId, final String ingressChannel)
    {
        this.aeron = aeron;
        this.nodeId = nodeId;
        answeredId = nodeId;
        udp = aeron.addSubscription(ingressChannel, 100);
        ipc = aeron.addSubscription("aeron:ipc", 100 + nodeId);
    }

    /** Adds the counter by which a client recognizes a member on its media driver. */
    static void showOnDriver(final Aeron aeron, final long ofCluster, final int ofGroup, final int nodeId)
    {
        final UnsafeBuffer key = new UnsafeBuffer(new byte[Long.BYTES + 2 * Integer.BYTES]);
        key.putLong(0, ofCluster, ByteOrder.LITTLE_ENDIAN);
        key.putInt(Long.BYTES, ofGroup, ByteOrder.LITTLE_ENDIAN);
        key.putInt(Long.BYTES + Integer.BYTES, nodeId, ByteOrder.LITTLE_ENDIAN);
        aeron.addCounter(DriverCounters.MEMBER_TYPE_ID, key, 0, key.capacity(), key, 0, 0);
    }

    /** Leads from now on. */
    public void lead(final long newTerm)
    {
        term = newTerm;
        leaderId = nodeId;
        connectCode = ConnectCode.OK;
    }

    /** Follows a leader from now on, or nobody, if it is -1. */
    public void follow(final int id, final long newTerm)
    {
        term = newTerm;
        leaderId = id;
        connectCode = ConnectCode.REDIRECT;
    }

    /** Sends what waits and reads what has come. */
    public int doWork()
    {
        if (isStopped)
        {
            return 0;
        }
        int work = 0;
        while (!unsent.isEmpty() && null != publication && publication.isConnected())
        {
            final byte[] message = unsent.peek();
            buffer.putBytes(0, message);
            if (publication.offer(buffer, 0, message.length) < 0)
            {
                break;
            }
            unsent.remove();
            work++;
        }
        return work + udp.controlledPoll(fragments, 16) + ipc.controlledPoll(fragments, 16);
    }

    public void reply(
        final long correlationId,
        final ReplyCode code,
        final long index,
        final long token,
        final DirectBuffer bytes,
        final int offset,
        final int length)
    {
        final byte[] answer = DirectBuffers.copyOf(bytes, offset, length);
        final int from = putReply(correlationId, code, index, token, length);
        buffer.putBytes(from, answer);
        send(BitUtil.align(from + length, Long.BYTES));
    }

    public void answer(
        final long correlationId,
        final QueryCode code,
        final long index,
        final DirectBuffer bytes,
        final int offset,
        final int length)
    {
        final byte[] answer = DirectBuffers.copyOf(bytes, offset, length);
        final QueryReplyEncoder queryReply = new QueryReplyEncoder();
        queryReply.wrapAndApplyHeader(buffer, 0, headerEncoder)
            .groupId(groupId).clusterId(clusterId).clientId(clientId).correlationId(correlationId)
            .index(index).nodeId(nodeId).leaderId(leaderId).code(code);
        buffer.putBytes(queryReply.limit(), answer);
        send(queryReply.limit() + length);
    }

    public void reject(final long correlationId, final ReplyCode code)
    {
        reply(correlationId, code, 0, 0, buffer, 0, 0);
    }

    /** A Reply with one record; returns where the state machine's bytes begin. */
    private int putReply(
        final long correlationId, final ReplyCode code, final long index, final long token, final int length)
    {
        reply.wrapAndApplyHeader(buffer, 0, headerEncoder)
            .groupId(groupId).clusterId(clusterId).clientId(clientId).leaderId(leaderId).padding(0);
        return new ReplyRecordEncoder().wrap(buffer, reply.limit())
            .sequence(correlationId).index(index).token(token).length(length).code(code).more(0).limit();
    }

    void redirect()
    {
        final RedirectEncoder redirect = new RedirectEncoder();
        redirect.wrapAndApplyHeader(buffer, 0, headerEncoder)
            .groupId(groupId).clusterId(clusterId).clientId(clientId).term(term).leaderId(leaderId)
            .identity(identity).parent(parent);
        send(redirect.limit());
    }

    void closeSession()
    {
        final CloseEncoder close = new CloseEncoder();
        close.wrapAndApplyHeader(buffer, 0, headerEncoder)
            .groupId(groupId).clusterId(clusterId).clientId(clientId);
        send(close.limit());
    }

    /** Sends bytes as they are. */
    void sendRaw(final byte[] bytes)
    {
        unsent.add(bytes);
    }

    /** A valid message of the smallest kind, of any cluster, group and session. */
    static byte[] keepAlive(final long clusterId, final int groupId, final long clientId)
    {
        final ExpandableArrayBuffer message = new ExpandableArrayBuffer();
        final KeepAliveEncoder keepAlive = new KeepAliveEncoder();
        keepAlive.wrapAndApplyHeader(message, 0, new MessageHeaderEncoder())
            .groupId(groupId).clusterId(clusterId).clientId(clientId);
        new MessageSeal().seal(message, 0, keepAlive.limit());
        return DirectBuffers.copyOf(message, 0, keepAlive.limit());
    }

    /** Channel and stream that the client has named. */
    Publication publication()
    {
        return publication;
    }

    @Override
    public void close()
    {
        isStopped = true;
        CloseHelper.closeAll(publication, udp, ipc);
    }

    private Action onFragment(final DirectBuffer bytes, final int offset, final int length, final Header frame)
    {
        final int flags = frame.flags() & MessageAssembler.WHOLE;
        final int wholeLength = MessageAssembler.FIRST == flags ? AsyncPublication.messageLengthOf(frame) : 0;
        return messages.onFragment(frame.sessionId(), flags, wholeLength, bytes, offset, length) ?
            Action.CONTINUE : Action.ABORT;
    }

    private final class Messages implements MessageAssembler.Receiver
    {
        @Override
        public boolean onMessage(
            final int connection, final DirectBuffer message, final int offset, final int length, final boolean isAgain)
        {
            onWhole(message, offset, length);
            return true;
        }

        @Override
        public void onUnfinished(final int connection, final DirectBuffer head)
        {
        }
    }

    private void onWhole(final DirectBuffer message, final int offset, final int length)
    {
        header.wrap(message, offset);
        if (isSilent)
        {
            return;
        }
        if (!seal.isValid(message, offset, length))
        {
            throw new AssertionError("a client's message has a checksum that is not its own");
        }
        templates.add(header.templateId());
        switch (header.templateId())
        {
            case ConnectDecoder.TEMPLATE_ID ->
                onConnect(connect.wrapAndApplyHeader(message, offset, header));
            case CommandDecoder.TEMPLATE_ID ->
            {
                command.wrapAndApplyHeader(message, offset, header);
                onCommands(message, command.limit(), offset + length - command.padding());
            }
            case AdminRequestDecoder.TEMPLATE_ID ->
                onAdmin(new AdminRequestDecoder().wrapAndApplyHeader(message, offset, header));
            case QueryFollowUpDecoder.TEMPLATE_ID -> onFollowUp(header);
            case QueryDecoder.TEMPLATE_ID ->
            {
                query.wrapAndApplyHeader(message, offset, header);
                queries.add(query.consistency());
                queryHandler.onQuery(
                    this, query.correlationId(), message, query.limit(), offset + length - query.limit());
            }
            case StatusRequestDecoder.TEMPLATE_ID ->
                onStatusRequest(statusRequest.wrapAndApplyHeader(message, offset, header));
            case OpenSessionDecoder.TEMPLATE_ID -> openSession();
            case KeepAliveDecoder.TEMPLATE_ID ->
            {
                keepAliveCount++;
                unsent.add(keepAlive(clusterId, groupId, clientId));
            }
            case SubscribeDecoder.TEMPLATE_ID ->
                onSubscribe(new SubscribeDecoder().wrapAndApplyHeader(message, offset, header));
            case CloseDecoder.TEMPLATE_ID -> closeCount++;
            case ConfirmDecoder.TEMPLATE_ID ->
            {
            }
            default -> throw new AssertionError("a client does not send " + header.templateId());
        }
    }

    private void onCommands(final DirectBuffer message, final int from, final int to)
    {
        commandMessageCount++;
        int at = from;
        while (at < to)
        {
            final CommandRecordDecoder record = new CommandRecordDecoder().wrap(
                message, at, CommandRecordDecoder.BLOCK_LENGTH, CommandRecordDecoder.SCHEMA_VERSION);
            final int end = record.limit() + record.length() - 3 * Long.BYTES;
            at = record.limit() + Block.tableLength(record.more());
            for (int place = 0; place <= record.more(); place++)
            {
                final int length = place == record.more() ? end - at :
                    Block.lengthAt(message.byteArray(), message.addressOffset() + record.limit(), place);
                commands.add(record.sequence() + place);
                handler.onCommand(this, record.sequence() + place, message, at, length);
                at += Block.roomOf(length);
            }
        }
        if (at != to)
        {
            throw new AssertionError("a client's commands do not end where its message does");
        }
    }

    private void onConnect(final ConnectDecoder message)
    {
        connectCount++;
        if (connectsToIgnore > 0)
        {
            connectsToIgnore--;
            return;
        }
        clusterId = message.clusterId();
        groupId = message.groupId();
        clientId = message.clientId();
        endpointCount = message.endpointCount();
        connectId = message.correlationId();
        answerOn(message.responseStreamId(), message.responseChannel());
        answerConnect();
    }

    /** Answers the last Connect. A member also does that unasked, when its longest command changes. */
    void answerConnect()
    {
        final ConnectReplyEncoder connectReply = new ConnectReplyEncoder();
        connectReply.wrapAndApplyHeader(buffer, 0, headerEncoder)
            .groupId(groupId).clusterId(clusterId).clientId(clientId).correlationId(connectId)
            .term(term).nodeId(answeredId).leaderId(leaderId).maxCommandLength(maxCommandLength).code(connectCode)
            .identity(identity).parent(parent).groupCount(1).foreignMembers(foreignMembers)
            .keysAndNames(Availability.PENDING);
        send(connectReply.limit());
    }

    /** Tells its client who the members are. */
    public void tellMembers(final long index, final String endpoints)
    {
        final MembersEncoder members = new MembersEncoder();
        members.wrapAndApplyHeader(buffer, 0, headerEncoder)
            .groupId(groupId).clusterId(clusterId).clientId(clientId).index(index)
            .stateCause(0).timerCause(timerCause).keyCause(0).endpoints(endpoints);
        send(members.limit());
    }

    private void onAdmin(final AdminRequestDecoder message)
    {
        operations.add(message.operation() + " " + message.targetId() +
            (message.memberLength() > 0 ? " " + message.member() : ""));
        onOperation.run();
        if (null == adminCode)
        {
            return;
        }
        final AdminReplyEncoder adminReply = new AdminReplyEncoder();
        adminReply.wrapAndApplyHeader(buffer, 0, headerEncoder)
            .groupId(groupId).clusterId(clusterId).clientId(clientId).correlationId(message.correlationId())
            .nodeId(nodeId).leaderId(leaderId).code(adminCode).text(adminText);
        send(adminReply.limit());
    }

    /** It has no commands before index 24, and no snapshot. */
    private void onSubscribe(final SubscribeDecoder message)
    {
        subscribeCount++;
        final StreamDataEncoder data = new StreamDataEncoder();
        data.wrapAndApplyHeader(buffer, 0, headerEncoder)
            .groupId(groupId).clusterId(clusterId).clientId(clientId).subscriptionId(message.subscriptionId())
            .sentBefore(0).position(SourceKind.LOG == message.source() ? 24 : 0).remaining(0)
            .code(StreamCode.POSITION_GONE);
        send(data.limit());
    }

    private void openSession()
    {
        openCount++;
        if (null == sessionCode)
        {
            return;
        }
        if (sessionOwner != clientId || hasEndedSession)
        {
            sessionOwner = clientId;
            hasEndedSession = false;
            sessionId++;
        }
        final SessionOpenedEncoder opened = new SessionOpenedEncoder();
        opened.wrapAndApplyHeader(buffer, 0, headerEncoder)
            .groupId(groupId).clusterId(clusterId).clientId(clientId)
            .sessionId(sessionId).window(window).code(sessionCode).timeoutNs(sessionTimeoutNs);
        send(opened.limit());
    }

    private void onStatusRequest(final StatusRequestDecoder message)
    {
        if (statusesToReplace > 0)
        {
            statusesToReplace--;
            return;
        }
        final StatusReplyEncoder status = new StatusReplyEncoder();
        status.wrapAndApplyHeader(buffer, 0, headerEncoder)
            .groupId(message.groupId()).clusterId(message.clusterId()).clientId(message.clientId())
            .correlationId(message.correlationId())
            .term(term).firstIndex(1).lastIndex(9).durableIndex(8).commitIndex(7).appliedIndex(6).stateDigest(5)
            .electionCount(4).errorCount(3).doubtfulTo(11)
            .snapshotIndex(12).snapshotTakenBytes(13).nodeId(nodeId).leaderId(leaderId).sessionCount(2)
            .snapshotSentPercent(14).snapshotReceivedPercent(15).snapshotLoadedPercent(-1)
            .role(leaderId == nodeId ? NodeRole.LEADER : NodeRole.FOLLOWER)
            .identity(identity).parent(parent).stateSize(-1).stateLimit(-1).clusterTimeNs(0)
            .rulesVersion(-1).lowestRulesVersion(-1).highestRulesVersion(-1).rulesVersionHeld((short)0)
            .checkedIndex(16).differentIndex(17).undecidedIndex(18).differenceCount(19)
            .lagEntries(20).catchUpSeconds(21)
            .voterCount(3).upToDateVoters(2).spareVoters(0).cutOffId(1)
            .replaced((short)0).awaitingVoters((short)0);
        answerOn(message.responseStreamId(), message.responseChannel());
        send(status.limit());
    }

    private void answerOn(final int streamId, final String channel)
    {
        if (null == publication || publication.isClosed() || publication.streamId() != streamId ||
            !publication.channel().equals(channel))
        {
            unsent.clear();
            CloseHelper.close(publication);
            publication = aeron.addExclusivePublication(channel, streamId);
        }
    }

    private void send(final int length)
    {
        final byte[] message = new byte[length];
        headerEncoder.wrap(buffer, 0).version(version);
        seal.seal(buffer, 0, length);
        buffer.getBytes(0, message);
        unsent.add(message);
    }

    /** This node keeps no query, so it has lost each one that a client still waits for. */
    private void onFollowUp(final MessageHeaderDecoder of)
    {
        final QueryFollowUpDecoder followUp =
            new QueryFollowUpDecoder().wrapAndApplyHeader(of.buffer(), of.offset(), of);
        if (1 == followUp.isWanted())
        {
            answer(followUp.correlationId(), QueryCode.REJECTED_BACK_PRESSURED, 0, buffer, 0, 0);
        }
    }
}
