package io.ukehi.bridge;

import io.aeron.Aeron;
import io.aeron.DirectBufferVector;
import io.aeron.Image;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.ClusterException;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.codecs.MessageHeaderEncoder;
import io.aeron.cluster.codecs.SessionMessageHeaderEncoder;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.ukehi.internal.aeron.AeronInternals;
import io.ukehi.internal.checksum.XxHash64;
import io.ukehi.internal.statemachine.EngineServices;
import io.ukehi.raft.Role;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.StateMachine;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.LangUtil;
import org.agrona.MutableDirectBuffer;
import org.agrona.SemanticVersion;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Holds the service, calls it as Aeron's container does, and is the {@link Cluster} that it calls. The node's thread
 * owns it, except while it is {@link #isLent lent} to the thread of a snapshot.
 */
final class ServiceHost implements Cluster, IdleStrategy, Outgoing.Target, AutoCloseable
{
    /** Aeron allows no timer with this id, so it is free for the bridge. The service's timers cannot crowd it out. */
    static final long OWN_TIMER = Services.SPARE_TIMER_ID;

    private static final int FRAME = DataHeaderFlyweight.HEADER_LENGTH;
    private static final int HEADER = AeronCluster.SESSION_HEADER_LENGTH;

    /** The bridge warns after each so many bytes of log without a snapshot. */
    private static final long LONG_LOG_LENGTH = 4L << 30;

    private static final long HOOK_WAIT_MS = 1000;

    /** A place in the service's context that only Aeron's container fills, as a NullPointerException names it. */
    private static final Pattern MISSING =
        Pattern.compile("ClusteredServiceContainer\\$Context\\.(\\w+)\\(\\)\" is null");

    boolean isComparingMessages;
    int maxMessageLength = 1000 * 1024;
    /** Whether the service takes or loads a snapshot. Nothing else calls it meanwhile. */
    boolean isLent;
    Services services;
    /** Null if the node has none. */
    String scratchDirectoryName;
    private final int memberId;
    private final Supplier<? extends ClusteredService> factory;
    private final ClusteredServiceContainer.Context context;
    private final BridgeState state;
    private final BridgeDriver driver;
    private final Outgoing outgoing;
    private final Collection<ClientSession> sessions;
    private final IdleStrategy idleStrategy = new BackoffIdleStrategy();
    private final LogMessage message = new LogMessage();
    private final ExpandableArrayBuffer egress = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder messageHeader = new MessageHeaderEncoder();
    private final SessionMessageHeaderEncoder sessionHeader = new SessionMessageHeaderEncoder();
    private final Runnable claimsFinisher;
    private long warningPosition = LONG_LOG_LENGTH;
    private long timerWarningNs = Long.MIN_VALUE;
    private boolean hasRunHook;
    /** Null before its start. */
    private ClusteredService service;
    private boolean hasBackgroundWork;
    private boolean isInBackground;
    private Role role = Role.FOLLOWER;
    /** The term in which the node leads; -1 if it does not. */
    private long leadingTerm = -1;
    /** Whether the service handles an event of the log, and so may send messages and set timers. */
    private boolean isInEvent;

    ServiceHost(
        final int memberId,
        final Supplier<? extends ClusteredService> factory,
        final ClusteredServiceContainer.Context context,
        final BridgeState state)
    {
        this.memberId = memberId;
        this.factory = factory;
        this.context = context;
        this.state = state;
        outgoing = new Outgoing(state);
        claimsFinisher = outgoing::finish;
        sessions = Collections.unmodifiableCollection(state.sessions);
        driver = new BridgeDriver(context);
    }

    void open(final Services ofEngine)
    {
        services = ofEngine;
        driver.aeron();
    }

    /** Makes and starts a service, with a snapshot or null. */
    void start(final Image snapshot)
    {
        if (null != snapshot && 0 != state.appVersion &&
            !AeronInternals.isVersionCompatible(context, context.appVersion(), state.appVersion))
        {
            throw new ClusterException("the service has version " + SemanticVersion.toString(context.appVersion()) +
                ", which does not fit the snapshot's " + SemanticVersion.toString(state.appVersion) +
                ": set appVersion in the bridge's context as you did in Aeron Cluster");
        }
        final ClusteredService made = Objects.requireNonNull(factory.get(), "the factory of services returned null");
        StartedServices.add(made);
        onSnapshot();
        context.clusteredService(made);
        role = Role.FOLLOWER;
        try
        {
            made.onStart(this, snapshot);
        }
        catch (final NullPointerException ex)
        {
            LangUtil.rethrowUnchecked(explained(ex));
        }
        hasBackgroundWork = Stream.of(made.getClass().getMethods()).anyMatch(method ->
            "doBackgroundWork".equals(method.getName()) && ClusteredService.class != method.getDeclaringClass());
        service = made;
    }

    /**
     * The service, which starts now if there was no snapshot. As in Aeron it leads only from the first entry of its own
     * term on, when it has seen all older ones.
     */
    ClusteredService service()
    {
        if (null == service)
        {
            start(null);
        }
        final Role wanted = isLeading() ? Role.LEADER : Role.FOLLOWER;
        if (wanted != role)
        {
            role = wanted;
            guarded(() -> service.onRoleChange(wanted));
        }
        return service;
    }

    /** Whether this node leads in the term of the present entry. */
    boolean isLeading()
    {
        return leadingTerm == state.term;
    }

    /** The service has written or loaded a snapshot. */
    void onSnapshot()
    {
        warningPosition = state.position + LONG_LOG_LENGTH;
    }

    void onRole(final boolean isLeader, final long term)
    {
        leadingTerm = isLeader ? term : -1;
        if (null != service && !isLent)
        {
            service();
        }
    }

    int doBackgroundWork(final long nowNs)
    {
        if (isLent)
        {
            return StateMachine.NO_BACKGROUND_WORK;
        }
        driver.check();
        service();
        return hasBackgroundWork ? callBackgroundWork(nowNs) : StateMachine.NO_BACKGROUND_WORK;
    }

    private int callBackgroundWork(final long nowNs)
    {
        isInBackground = true;
        try
        {
            return Math.max(0, service.doBackgroundWork(nowNs));
        }
        catch (final Exception ex)
        {
            onError(ex);
            return 0;
        }
        finally
        {
            isInBackground = false;
        }
    }

    void terminate()
    {
        final ClusteredService ending = service;
        service = null;
        if (null != ending)
        {
            guarded(() -> ending.onTerminate(this));
        }
    }

    /** Begins the events of an entry. */
    void onEntry(final long clusterTimeNs)
    {
        service();
        state.timeNs = clusterTimeNs;
        if (state.position >= warningPosition)
        {
            warningPosition += LONG_LOG_LENGTH;
            warn("the log has grown by " + (LONG_LOG_LENGTH >> 30) + " GiB without a snapshot, and will fill the " +
                "disk: run \"ukehi snapshot\" from time to time, or set ukehi.snapshot.entries");
        }
    }

    void onNewTerm(final CommandHeader entry)
    {
        // The service starts before the term that it may lead.
        service();
        state.term = entry.term();
        state.pieceLength = 0;
        state.appVersion = Math.max(state.appVersion, entry.rulesVersion());
        onEntry(entry.clusterTimeNs());
        // Most of them may be due by now, and must still come by their deadlines.
        state.importedTimers.entrySet().stream().sorted(Map.Entry.comparingByValue())
            .forEach(timer -> schedule(timer.getKey(), timer.getValue()));
        state.importedTimers.clear();
        scheduleOwnMessages();
        final long base = state.position;
        event(() -> service.onNewLeadershipTermEvent(state.term, state.position, time(), base, Aeron.NULL_VALUE,
            Aeron.NULL_VALUE, state.timeUnit, state.appVersion));
    }

    void onSessionOpen(final BridgeSession session)
    {
        event(() -> service.onSessionOpen(session, time()));
    }

    void onSessionClose(final BridgeSession session, final CloseReason reason)
    {
        event(() -> service.onSessionClose(session, time(), reason));
    }

    /** Without a lambda, because timers may be as frequent as messages. */
    void onTimer(final long timerId)
    {
        beginEvent(0);
        try
        {
            service.onTimerEvent(timerId, time());
        }
        catch (final Exception ex)
        {
            onError(ex);
        }
        endEvent();
    }

    /** @param session null for a message of the service itself, or of the embedding program. */
    void onMessage(final BridgeSession session, final DirectBuffer buffer, final int offset, final int length)
    {
        final UnsafeBuffer frame = message.put(buffer, offset, length, state.position);
        putSessionHeader(frame, FRAME, null == session ? Aeron.NULL_VALUE : session.id());
        beginEvent(length);
        try
        {
            service.onSessionMessage(session, time(), frame, FRAME + HEADER, length, message.header);
        }
        catch (final Exception ex)
        {
            onError(ex);
        }
        endEvent();
    }

    /** Delivers the messages that the service has sent to itself before this entry, while no leader decides. */
    void deliverOwnMessages()
    {
        for (int left = state.ownMessages.count(); left > 0; left--)
        {
            state.ownMessages.takeOldest();
            onMessage(null, state.ownMessages.last, OwnMessages.STAMP_LENGTH, state.ownMessages.lastLength);
        }
        scheduleOwnMessages();
    }

    private void putSessionHeader(final MutableDirectBuffer buffer, final int offset, final long sessionId)
    {
        sessionHeader.wrapAndApplyHeader(buffer, offset, messageHeader)
            .leadershipTermId(state.term).clusterSessionId(sessionId).timestamp(time());
    }

    private void event(final Runnable call)
    {
        beginEvent(0);
        guarded(call);
        endEvent();
    }

    private void beginEvent(final int length)
    {
        state.position += BitUtil.align(FRAME + HEADER + length, FrameDescriptor.FRAME_ALIGNMENT);
        isInEvent = true;
    }

    private void endEvent()
    {
        isInEvent = false;
        while (!outgoing.isEmpty())
        {
            guarded(claimsFinisher);
        }
    }

    private void guarded(final Runnable call)
    {
        try
        {
            call.run();
        }
        catch (final Exception ex)
        {
            onError(ex);
        }
    }

    /** Reports an exception of the service, or stops the node if the service asks for that. */
    void onError(final Throwable error)
    {
        if (error instanceof Error || error instanceof AgentTerminationException)
        {
            isInEvent = false;
            if (error instanceof AgentTerminationException)
            {
                runTerminationHook();
            }
            LangUtil.rethrowUnchecked(error);
        }
        // What a service does without its driver must not become a part of its state.
        driver.check();
        context.countedErrorHandler().onError(explained(error));
    }

    /**
     * Tells the program once that the service ends although nobody has closed the node. The hook has a thread of its
     * own, because it may close the node or exit, and both wait for the node's thread.
     */
    void runTerminationHook()
    {
        if (!hasRunHook)
        {
            hasRunHook = true;
            try
            {
                Thread.ofPlatform().name("ukehi-termination-hook").start(context.terminationHook()).join(HOOK_WAIT_MS);
            }
            catch (final InterruptedException ignore)
            {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Aeron's context is a final class, so the bridge cannot refuse the call that asks for what it lacks. */
    private static Throwable explained(final Throwable error)
    {
        final Matcher missing = MISSING.matcher(String.valueOf(error.getMessage()));
        return !(error instanceof NullPointerException) || !missing.find() ? error :
            new ClusterException("the service uses context()." + missing.group(1) + "() at " +
            Stream.of(error.getStackTrace()).findFirst().map(String::valueOf).orElse("some place") + ", which only " +
            "Aeron's container provides: set it in the context that you give to the ServiceBridge", error);
    }

    private void checkInEvent()
    {
        if (!isInEvent)
        {
            throw new ClusterException("a service may send messages, set timers and close sessions only while it " +
                "handles a message, a timer, a session's beginning or end, or a new term: move this call there, for " +
                "example into onNewLeadershipTermEvent");
        }
    }

    Outgoing outgoing()
    {
        checkInEvent();
        return outgoing;
    }

    /** Sends a message to a client. One without an owner does not get it, as in Aeron while no member leads. */
    void push(final BridgeSession session, final DirectBuffer buffer, final int offset, final int length)
    {
        // The engine's limit may differ between members, and the service must get the same exceptions on all.
        if (length > maxMessageLength)
        {
            throw new IllegalArgumentException("a message of " + length + " bytes is longer than " + maxMessageLength +
                ": raise ServiceBridge.maxMessageLength");
        }
        if (isComparingMessages)
        {
            state.traffic = XxHash64.hash(buffer, offset, length, state.traffic + session.id());
        }
        if (session != state.session(session.id()))
        {
            return;
        }
        if (session.isOfGateway())
        {
            putSessionHeader(egress, 0, session.id());
            egress.putBytes(HEADER, buffer, offset, length);
            services.push(session.owner, egress, 0, HEADER + length);
        }
        else
        {
            services.push(session.owner, buffer, offset, length);
        }
    }

    /** The message waits in the replicated state, and a timer of the bridge delivers it in a later entry. */
    @Override
    public void send(final DirectBuffer buffer, final int offset, final int length)
    {
        if (!state.isDecided && state.ownMessages.isFull())
        {
            throw new ClusterException("the service has sent itself 256 MiB of messages that it has not handled yet");
        }
        state.addOwnMessage(buffer, offset, length);
        if (1 == state.ownMessages.count())
        {
            scheduleOwnMessages();
        }
    }

    void scheduleOwnMessages()
    {
        if (state.ownMessages.count() > 0)
        {
            setTimer(OWN_TIMER, nextEarlyDeadlineNs());
        }
    }

    /** Timers that are due at once fire in the order of the calls, so that later ones cannot starve an earlier one. */
    private long nextEarlyDeadlineNs()
    {
        state.earlyDeadlineNs = Math.max(state.earlyDeadlineNs, state.timeNs) + 1;
        return state.earlyDeadlineNs;
    }

    private void schedule(final long timerId, final long deadline)
    {
        final long deadlineNs = state.timeUnit.toNanos(deadline);
        setTimer(timerId, deadlineNs > state.timeNs ? deadlineNs : nextEarlyDeadlineNs());
        state.onTimerSet(timerId);
    }

    /**
     * While each member decides, the service gets an exception at the limit, on every member alike. It would repeat its
     * call for ever after {@code false}, because no timer fires while it waits. Where the leader decides, the members'
     * timers may differ, and an exception on some would make their states differ. The limit then only causes a warning.
     */
    private void setTimer(final long timerId, final long deadlineNs)
    {
        if (services.schedule(timerId, deadlineNs))
        {
            return;
        }
        final String cause = "the limit of " + services.timerLimit() + " pending timers is reached: raise " +
            "ukehi.timer.limit or the heap (-Xmx) on all members";
        if (!state.isDecided || !(services instanceof final EngineServices engine))
        {
            throw new ClusterException("timer " + timerId + " is not set, because " + cause);
        }
        if (!engine.scheduleBeyondLimit(timerId, deadlineNs))
        {
            throw new OutOfMemoryError("the service has " + Services.MAX_TIMERS + " pending timers");
        }
        if (state.timeNs >= timerWarningNs)
        {
            timerWarningNs = state.timeNs + TimeUnit.MINUTES.toNanos(1);
            warn("the service's timers may exhaust the heap, because " + cause);
        }
    }

    private void warn(final String text)
    {
        context.errorHandler().onError(new ClusterException(text, AeronException.Category.WARN));
    }

    @Override
    public boolean scheduleTimer(final long correlationId, final long deadline)
    {
        checkInEvent();
        if (OWN_TIMER == correlationId)
        {
            throw new ClusterException("a timer cannot have the id Long.MAX_VALUE");
        }
        schedule(correlationId, deadline);
        return true;
    }

    @Override
    public boolean cancelTimer(final long correlationId)
    {
        checkInEvent();
        if (OWN_TIMER != correlationId)
        {
            services.cancel(correlationId);
            state.onTimerCancelled(correlationId);
        }
        return true;
    }

    @Override
    public long offer(final DirectBuffer buffer, final int offset, final int length)
    {
        return outgoing().offer(this, buffer, offset, length);
    }

    @Override
    public long offer(final DirectBufferVector[] vectors)
    {
        return outgoing().offer(this, vectors);
    }

    @Override
    public long tryClaim(final int length, final BufferClaim bufferClaim)
    {
        return outgoing().claim(this, length, bufferClaim);
    }

    @Override
    public boolean closeClientSession(final long clusterSessionId)
    {
        checkInEvent();
        final BridgeSession session = state.session(clusterSessionId);
        if (null == session)
        {
            throw new ClusterException("there is no session " + clusterSessionId);
        }
        state.close(session);
        return true;
    }

    @Override
    public int memberId()
    {
        return memberId;
    }

    @Override
    public Role role()
    {
        return role;
    }

    @Override
    public long logPosition()
    {
        return state.position;
    }

    @Override
    public Aeron aeron()
    {
        return driver.aeron();
    }

    @Override
    public ClusteredServiceContainer.Context context()
    {
        return context;
    }

    @Override
    public ClientSession getClientSession(final long clusterSessionId)
    {
        return state.session(clusterSessionId);
    }

    @Override
    public Collection<ClientSession> clientSessions()
    {
        return sessions;
    }

    @Override
    public void forEachClientSession(final Consumer<? super ClientSession> action)
    {
        state.sessions.forEach(action);
    }

    @Override
    public long time()
    {
        return state.timeUnit.convert(state.timeNs, TimeUnit.NANOSECONDS);
    }

    @Override
    public TimeUnit timeUnit()
    {
        return state.timeUnit;
    }

    @Override
    public IdleStrategy idleStrategy()
    {
        return this;
    }

    @Override
    public void idle(final int workCount)
    {
        if (workCount > 0)
        {
            reset();
        }
        else
        {
            idle();
        }
    }

    @Override
    public void idle()
    {
        if (Thread.currentThread().isInterrupted())
        {
            throw new AgentTerminationException("interrupted");
        }
        driver.check();
        idleStrategy.idle();
        if (null != service && hasBackgroundWork && !isInBackground)
        {
            final boolean wasInEvent = isInEvent;
            isInEvent = false;
            callBackgroundWork(System.nanoTime());
            isInEvent = wasInEvent;
        }
    }

    @Override
    public void reset()
    {
        idleStrategy.reset();
    }

    @Override
    public void close()
    {
        driver.close();
    }
}
