package io.ukehi.internal.transport;

import io.ukehi.codecs.client.AdminOperation;
import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.SourceKind;
import io.ukehi.internal.raft.PayloadRun;
import io.ukehi.internal.statemachine.SenderClaim;
import org.agrona.DirectBuffer;

/**
 * A client's message, decoded and checked. Each {@link Type} names the fields that it uses besides {@link #clientId};
 * the others have any value. It is reused, so it is only valid during the call.
 */
public final class ClientRequest
{
    /** What a client wants. */
    public enum Type
    {
        /** {@link #correlationId}, {@link #channel}, {@link #streamId}, and {@link #endpointCount}. */
        CONNECT,

        /** {@link #correlationId}, {@link #channel} and {@link #streamId}. */
        STATUS,

        /**
         * {@link #correlationId}, which is the command's number in its session, and in {@link #buffer} the body that
         * its {@link #kind} calls for. Also {@link #run} and {@link #handledCount}.
         */
        COMMAND,

        /** {@link #correlationId}, {@link #consistency}, {@link #maxLagNs} and the query in {@link #buffer}. */
        QUERY,
        /** The client still waits for the query with the {@link #correlationId}. */
        AWAIT_QUERY,
        /** The client has given up the query with the {@link #correlationId}. */
        CANCEL_QUERY,

        /** {@link #correlationId}, {@link #operation}, {@link #targetId} and {@link #member}. */
        ADMIN,

        /**
         * {@link #correlationId}, which is the number of the subscription, {@link #source}, {@link #position}, {@link
         * #credit}, and bytes for the source in {@link #buffer}.
         */
        SUBSCRIBE,

        /** {@link #sessionId}, and in {@link #correlationId} the lowest number whose reply the client lacks. */
        CONFIRM,
        /** A session for a {@link #claim}, and the first wanted reply in {@link #correlationId}. */
        OPEN_SENDER,
        /** A session. */
        OPEN_SESSION,

        /** The end of the connection and of the session: {@link #isAbandoned}. */
        CLOSE,

        /** Only shows that the client is alive. */
        KEEP_ALIVE,
        /**
         * A Connect or a StatusRequest of another {@link #version}: {@link #correlationId}, {@link #streamId}, and the
         * channel in {@link #buffer}.
         */
        OTHER_VERSION
    }

    public Type type;
    /** Names the client at every node. */
    public long clientId;
    public long correlationId;
    public long sessionId;
    /** The value of a CommandKind; not checked. */
    public int kind;
    /** The command, and those that follow it in its block. */
    public PayloadRun run;
    /** The number of commands that the handler's result concerns. It is 1 unless the handler has accepted more. */
    public int handledCount;
    /** Not checked. */
    public SenderClaim claim;
    public DirectBuffer buffer;
    public int offset;
    public int length;
    /** Of the schema that the client speaks. */
    public int version;

    /** What the answer to a query must see. */
    public Consistency consistency;
    /** For {@link Consistency#STALE}: greatest age of the state, 0 or more. */
    public long maxLagNs;
    /** What the client subscribes to. */
    public SourceKind source;
    /** The position from which the client subscribes; -1 or more. */
    public long position;
    /** Bytes that the subscription may have sent; -1 to end it. */
    public long credit;
    public long history;
    public AdminOperation operation;
    /** Member to which the operation applies, if any. */
    public int targetId;
    /** Node that is to become a member, if any; otherwise empty. */
    public String member;
    /** For responses; not checked. */
    public String channel;
    public int streamId;
    /** Number of members in the client's settings; 0 if it has only guessed their addresses. */
    public int endpointCount;
    /** Whether the client ends its session although its program has not asked for that. */
    public boolean isAbandoned;

    ClientRequest commands(final PayloadRun newRun)
    {
        run = newRun;
        handledCount = 1;
        return payload(run.buffer(), run.offset(0), run.length(0));
    }

    ClientRequest payload(final DirectBuffer newBuffer, final int newOffset, final int newLength)
    {
        buffer = newBuffer;
        offset = newOffset;
        length = newLength;
        return this;
    }
}
