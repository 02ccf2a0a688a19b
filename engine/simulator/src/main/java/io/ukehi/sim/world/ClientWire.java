package io.ukehi.sim.world;

import io.ukehi.codecs.client.CommandDecoder;
import io.ukehi.codecs.client.CommandKind;
import io.ukehi.codecs.client.CommandRecordDecoder;
import io.ukehi.codecs.client.ConfirmDecoder;
import io.ukehi.codecs.client.ConnectReplyDecoder;
import io.ukehi.codecs.client.MessageHeaderDecoder;
import io.ukehi.codecs.client.RedirectDecoder;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.codecs.client.ReplyDecoder;
import io.ukehi.codecs.client.ReplyRecordDecoder;
import io.ukehi.codecs.client.SourceKind;
import io.ukehi.codecs.client.SubscribeDecoder;
import io.ukehi.codecs.client.SubscribeEncoder;
import io.ukehi.internal.aeron.stream.MessageSeal;
import io.ukehi.internal.protocol.Block;
import io.ukehi.internal.protocol.PushRequest;
import io.ukehi.internal.raft.PayloadRun;
import io.ukehi.internal.statemachine.SessionState;
import io.ukehi.sim.SimRandom;
import java.util.Arrays;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Watches the messages of one client, to learn which call has which number in which session. It may also lower the
 * credit of subscriptions, so that members send messages in parts.
 */
final class ClientWire
{
    /** The credit with which a client begins a subscription, and one that has one order with the replies. */
    private static final int WINDOW_LENGTH = 256 * 1024;
    private static final int ORDERED_WINDOW_LENGTH = 1024 * 1024;

    private static final int HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;

    /** The session whose messages the client has asked for last. */
    long subscribedSessionId;
    /** Whether a member has told the present client the identity of its cluster. */
    boolean hasHeardIdentity;
    /** When the client has last sent commands, and when a stream has last refused a message of it. */
    long commandsSentNs;
    long pushedBackNs;
    /** Of the last command that the client has sent. */
    private long sentClientId;
    private long sentSessionId;
    /** The subscription with the wider window; -1 if there is none. */
    private long orderedId = -1;
    private final SimWorld world;
    private final User user;
    private final SimRandom random;
    private final boolean isShortOfCredit;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final CommandRecordDecoder record = new CommandRecordDecoder();
    private final PayloadRun block = new PayloadRun(Block.MAX_COUNT);
    private final MessageSeal seal = new MessageSeal();

    ClientWire(final SimWorld world, final User user, final SimRandom random)
    {
        this.world = world;
        this.user = user;
        this.random = random;
        isShortOfCredit = 0 == random.nextInt(3);
    }

    /** Sees a message before it goes on the network, and may change it. */
    void onSent(final UnsafeBuffer sent)
    {
        switch (header.wrap(sent, 0).templateId())
        {
            case CommandDecoder.TEMPLATE_ID -> onCommands(sent);
            case SubscribeDecoder.TEMPLATE_ID -> onSubscribe(sent);
            case ConfirmDecoder.TEMPLATE_ID ->
                world.calls().onConfirmed(user, new ConfirmDecoder().wrapAndApplyHeader(sent, 0, header));
            default ->
            {
            }
        }
    }

    private void onCommands(final UnsafeBuffer message)
    {
        final int idsOffset = CommandRecordDecoder.sessionIdEncodingOffset();
        final CommandDecoder head = new CommandDecoder().wrapAndApplyHeader(message, 0, header);
        sentClientId = head.clientId();
        commandsSentNs = world.timeNs();
        for (int at = head.limit(); at < message.capacity() - head.padding();
            at += idsOffset + Block.roomOf(record.length()))
        {
            record.wrap(message, at, CommandRecordDecoder.BLOCK_LENGTH, CommandRecordDecoder.SCHEMA_VERSION);
            sentSessionId = record.sessionId();
            user.check(block.ofBlock(message, at + idsOffset, record.length(),
                CommandRecordDecoder.BLOCK_LENGTH - idsOffset, record.more()), "a client sends whole blocks");
            for (int place = 0; place < block.count(); place++)
            {
                onCommand(record.sequence() + place, Calls.bytes(message, block.offset(place), block.length(place)));
            }
        }
    }

    private void onCommand(final long sequence, final byte[] body)
    {
        final int headLength = switch (record.kind())
        {
            case PLAIN, NEXT_NUMBER -> 0;
            case KEYED -> 1 + (body[0] & 0xFF);
            case NUMBERED -> Long.BYTES;
            default -> body.length;
        };
        final boolean isWithdrawn = CommandKind.NUMBERED == record.kind() && 0 == new UnsafeBuffer(body).getLong(0);
        world.calls().onSent(
            user, record, sequence, isWithdrawn ? null : Arrays.copyOfRange(body, headLength, body.length));
    }

    /** The sequence of the first command in a message with commands. */
    static long firstSequenceOf(final DirectBuffer message)
    {
        return new CommandRecordDecoder().wrap(message, HEADER_LENGTH + CommandDecoder.BLOCK_LENGTH,
            CommandRecordDecoder.BLOCK_LENGTH, CommandRecordDecoder.SCHEMA_VERSION).sequence();
    }

    /** The sequence of the last command in a message; 0 if it has none. */
    static long lastSequenceOf(final DirectBuffer message)
    {
        final CommandRecordDecoder last = new CommandRecordDecoder();
        long sequence = 0;
        final MessageHeaderDecoder type = new MessageHeaderDecoder().wrap(message, 0);
        final int end = CommandDecoder.TEMPLATE_ID != type.templateId() ? 0 :
            message.capacity() - new CommandDecoder().wrapAndApplyHeader(message, 0, type).padding();
        for (int at = HEADER_LENGTH + CommandDecoder.BLOCK_LENGTH; at < end;
            at = BitUtil.align(at + CommandRecordDecoder.sessionIdEncodingOffset() + last.length(), Long.BYTES))
        {
            last.wrap(message, at, CommandRecordDecoder.BLOCK_LENGTH, CommandRecordDecoder.SCHEMA_VERSION);
            sequence = last.sequence() + last.more();
        }
        return sequence;
    }

    private void onSubscribe(final UnsafeBuffer message)
    {
        final SubscribeDecoder subscribe = new SubscribeDecoder().wrapAndApplyHeader(message, 0, header);
        if (SourceKind.PUSH == subscribe.source() && message.capacity() > subscribe.limit() &&
            PushRequest.isOfSession(message.getInt(subscribe.limit(), LITTLE_ENDIAN)))
        {
            subscribedSessionId = message.getLong(subscribe.limit() + Long.BYTES, LITTLE_ENDIAN);
        }
        if (SourceKind.PUSH == subscribe.source() && message.capacity() > subscribe.limit())
        {
            // The next client of this user begins its ids anew.
            final long id = subscribe.subscriptionId();
            orderedId = PushRequest.SESSION_WITH_PROGRESS == message.getInt(subscribe.limit(), LITTLE_ENDIAN) ? id :
                id == orderedId ? -1 : orderedId;
        }
        final int window = orderedId == subscribe.subscriptionId() ? ORDERED_WINDOW_LENGTH : WINDOW_LENGTH;
        if (isShortOfCredit && subscribe.credit() >= window && !world.isHealed())
        {
            new SubscribeEncoder().wrap(message, HEADER_LENGTH)
                .credit(subscribe.credit() - window + 1 + random.nextInt(600));
            seal.seal(message, 0, message.capacity());
        }
    }

    /** Nobody who has applied the committed log has a session that a member calls lost. */
    private void onReply(final DirectBuffer message)
    {
        final ReplyRecordDecoder first = new ReplyRecordDecoder().wrap(message, HEADER_LENGTH + header.blockLength(),
            ReplyRecordDecoder.BLOCK_LENGTH, ReplyRecordDecoder.SCHEMA_VERSION);
        if (ReplyCode.SESSION_LOST == first.code() && first.sequence() > 0 &&
            sentClientId == new ReplyDecoder().wrapAndApplyHeader(message, 0, header).clientId())
        {
            for (final SimNode node : world.nodes())
            {
                final boolean isCurrent =
                    node.isUp() && node.replica().appliedIndex() >= world.invariants().committedIndex();
                final SessionState session = isCurrent ? node.replica().sessions().get(sentSessionId) : null;
                user.check(null == session || session.isOvertaken(), "a session that is called lost is no more");
            }
        }
    }

    void onReceived(final DirectBuffer message)
    {
        switch (header.wrap(message, 0).templateId())
        {
            case ConnectReplyDecoder.TEMPLATE_ID ->
                hasHeardIdentity |= 0 != new ConnectReplyDecoder().wrapAndApplyHeader(message, 0, header).identity();
            case RedirectDecoder.TEMPLATE_ID ->
                hasHeardIdentity |= 0 != new RedirectDecoder().wrapAndApplyHeader(message, 0, header).identity();
            case ReplyDecoder.TEMPLATE_ID -> onReply(message);
            default ->
            {
            }
        }
    }
}
