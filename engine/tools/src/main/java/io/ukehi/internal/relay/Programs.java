package io.ukehi.internal.relay;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.ControlledFragmentAssembler;
import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.exceptions.AeronException;
import io.ukehi.codecs.relay.DetachReason;
import io.ukehi.codecs.relay.ReadLevel;
import io.ukehi.codecs.relay.Source;
import io.ukehi.push.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntArrayList;
import org.agrona.concurrent.AgentTerminationException;

/**
 * Reads the stream of requests, and decides which one of the programs on it is served.
 * <p>
 * A program has two publications on that stream. A command for which the cluster has no room stays in its publication.
 * On the same one, the Confirm that would make that room would wait behind it for ever.
 * <p>
 * Any bad message detaches its program, because it may have been a command, and no later command may pass it.
 */
final class Programs implements RequestAdapter.Handler, AutoCloseable
{
    /** A program that was silent for so long gives way to the next one. */
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(1);
    /** The relay itself may have been paused. It reads what is in the streams before it calls a program silent. */
    private static final long CATCH_UP_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int MAX_PROGRAMS = 32;
    private static final int FRAGMENT_LIMIT = 256;
    private static final int SHORTEST_TERM = 64 * 1024;

    private final RelayMemory memory;
    private final Relay.Settings settings;
    private final ControlledFragmentAssembler assembler = new ControlledFragmentAssembler(new RequestAdapter(this));
    /** All whose control publications are open, the oldest first. Most are detached, and have yet to learn why. */
    private final List<Program> all = new ArrayList<>();
    private final List<Program> unopened = new ArrayList<>();
    private final IntArrayList closedSessions = new IntArrayList();

    private Aeron aeron;
    /** Null while the relay has no media driver. */
    private Subscription requests;
    /** The program that is served, or will be when the cluster is there; null if there is none. */
    private Program chosen;
    /** Null until the chosen program is resumed. */
    private Attachment attachment;
    /** Replaces the chosen program, unless that one is heard again; null if there is none. */
    private Program rival;
    private long rivalSinceNs;
    private long nowNs;

    Programs(final Relay.Settings settings, final RelayMemory memory)
    {
        this.settings = settings;
        this.memory = memory;
    }

    /** Begins to read requests, also after {@link #close()}. */
    void listen(final Aeron client)
    {
        aeron = client;
        closedSessions.clear();
        requests = aeron.addSubscription(
            CommonContext.IPC_CHANNEL, settings.streamId(), null, image -> closedSessions.addInt(image.sessionId()));
    }

    /** The program to serve; null if there is none. */
    Program chosen()
    {
        return null == chosen || chosen.isDetached() ? null : chosen;
    }

    /** The shared memory that a program's three streams can come to take. */
    long streamsLength(final Program program)
    {
        return RelayMemory.streamLength(memory.termLength()) + streamLength(program.sessionId) +
            streamLength(program.commandSessionId);
    }

    private long streamLength(final int sessionId)
    {
        final Image image = requests.imageBySessionId(sessionId);
        return RelayMemory.streamLength(null == image ? memory.termLength() : image.termBufferLength());
    }

    /** From now on the chosen program's requests go there. */
    void attach(final Attachment ofChosen)
    {
        attachment = ofChosen;
    }

    int read(final long cycleNs)
    {
        nowNs = cycleNs;
        return null == requests ? 0 : requests.controlledPoll(assembler, FRAGMENT_LIMIT);
    }

    /** Opens and closes streams, chooses the program, and sends what waits. Returns work done. */
    int doWork(final boolean hasCluster)
    {
        while (!unopened.isEmpty())
        {
            open(unopened.removeFirst());
        }
        while (!closedSessions.isEmpty())
        {
            onClosed(closedSessions.removeAt(0));
        }
        if (null != rival)
        {
            decideRivalry();
        }
        int workCount = 0;
        for (int i = 0; i < all.size(); i++)
        {
            workCount += all.get(i).doWork(hasCluster, nowNs);
        }
        return workCount;
    }

    private void open(final Program program)
    {
        final int termLength = program.isDetached() ? SHORTEST_TERM : memory.termLength();
        try
        {
            program.open(aeron.addExclusivePublication(CommonContext.IPC_CHANNEL + "?session-id=" + program.sessionId +
                "|term-length=" + termLength + "|sparse=true", settings.streamId() + 1));
        }
        catch (final AeronException | AgentTerminationException ex)
        {
            // The program hears nothing, and attaches again.
            settings.log().accept("cannot open a stream to a program: " + ex.getMessage());
            program.close();
        }
    }

    private void onClosed(final int sessionId)
    {
        assembler.freeSessionBuffer(sessionId);
        final Program program = programOf(sessionId);
        if (null != program && sessionId == program.sessionId)
        {
            program.close();
            all.remove(program);
        }
    }

    private void decideRivalry()
    {
        if (rival.isDetached())
        {
            rival = null;
        }
        else if (null == chosen() || nowNs - chosen.heardNs >= SILENCE_NS && nowNs - rivalSinceNs >= CATCH_UP_NS)
        {
            if (null != chosen)
            {
                chosen.detach(DetachReason.OTHER_PROGRAM, 0, "this program has sent no Confirm for a second, and " +
                    "another one has taken its place");
            }
            chosen = rival;
            attachment = null;
            rival = null;
        }
        else if (chosen.heardNs - rivalSinceNs >= CATCH_UP_NS)
        {
            refuseSecond(rival);
        }
    }

    private static void refuseSecond(final Program program)
    {
        program.detach(DetachReason.OTHER_PROGRAM, 0, "another program uses this relay: start a relay with another " +
            "--sender, and another --stream or directory, for each program");
    }

    /** Tells all programs that the relay ends. */
    void detachAll(final DetachReason reason, final String text)
    {
        all.forEach(program -> program.detach(reason, 0, text));
    }

    private Program programOf(final int sessionId)
    {
        for (int i = all.size() - 1; i >= 0; i--)
        {
            if (sessionId == all.get(i).sessionId || sessionId == all.get(i).commandSessionId)
            {
                return all.get(i);
            }
        }
        return null;
    }

    private Program add(final int sessionId)
    {
        if (all.size() >= MAX_PROGRAMS)
        {
            final Program oldest = all.stream().filter(Program::isDetached).findFirst().orElseThrow();
            oldest.close();
            all.remove(oldest);
            unopened.remove(oldest);
        }
        final Program program = new Program(sessionId, nowNs);
        all.add(program);
        unopened.add(program);
        return program;
    }

    @Override
    public void onResume(final int sessionId, final int commandSessionId, final long handledNumber)
    {
        if (null != programOf(sessionId) || null != programOf(commandSessionId) || sessionId == commandSessionId)
        {
            onBadMessage(sessionId, DetachReason.MALFORMED, "a Resume needs two new exclusive publications: its own, " +
                "and the one that it names");
            return;
        }
        final Program program = add(sessionId);
        program.commandSessionId = commandSessionId;
        program.handledNumber = Math.max(0, handledNumber);
        if (null != rival)
        {
            // The newer one may be the same program after another restart.
            refuseSecond(rival);
        }
        rival = program;
        rivalSinceNs = nowNs;
    }

    @Override
    public void onConfirm(final int sessionId, final long handledNumber)
    {
        final Program program = programOf(sessionId);
        if (null == program || sessionId != program.sessionId)
        {
            onBadMessage(sessionId, DetachReason.MALFORMED, "a Confirm must follow a Resume on the same publication");
            return;
        }
        program.heardNs = nowNs;
        if (program == chosen() && null != attachment)
        {
            attachment.onConfirm(handledNumber);
        }
    }

    @Override
    public boolean onCommand(
        final int sessionId, final long number, final DirectBuffer buffer, final int offset, final int length)
    {
        return !maySend(sessionId) || attachment.onCommand(number, buffer, offset, length);
    }

    @Override
    public boolean onQuery(
        final int sessionId, final long id, final ReadLevel level, final long maxLagNs, final DirectBuffer buffer,
        final int offset, final int length)
    {
        return !maySend(sessionId) || attachment.onQuery(id, level, maxLagNs, buffer, offset, length, nowNs);
    }

    private boolean maySend(final int sessionId)
    {
        if (null != attachment && sessionId == chosen.commandSessionId && !chosen.isDetached())
        {
            return true;
        }
        onBadMessage(sessionId, DetachReason.MALFORMED, "a Command or a Query must wait for Resumed, and come on the " +
            "publication that the Resume has named");
        return false;
    }

    @Override
    public void onSubscribe(
        final int sessionId, final long id, final Source source, final long topic, final Position from)
    {
        if (maySubscribe(sessionId))
        {
            attachment.onSubscribe(id, source, topic, from);
        }
    }

    @Override
    public void onUnsubscribe(final int sessionId, final long id)
    {
        if (maySubscribe(sessionId))
        {
            attachment.onUnsubscribe(id);
        }
    }

    private boolean maySubscribe(final int sessionId)
    {
        if (null != attachment && sessionId == chosen.sessionId && !chosen.isDetached())
        {
            return true;
        }
        onBadMessage(sessionId, DetachReason.MALFORMED,
            "a Subscribe or an Unsubscribe must wait for Resumed, and come on the control publication");
        return false;
    }

    @Override
    public void onBadMessage(final int sessionId, final DetachReason reason, final String text)
    {
        final Program known = programOf(sessionId);
        (null == known ? add(sessionId) : known).detach(reason, 0, text);
    }

    @Override
    public void close()
    {
        all.forEach(Program::close);
        CloseHelper.quietClose(requests);
        requests = null;
        all.clear();
        unopened.clear();
        assembler.clear();
    }
}
