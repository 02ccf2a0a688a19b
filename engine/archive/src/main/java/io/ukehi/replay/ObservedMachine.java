package io.ukehi.replay;

import static io.ukehi.internal.os.DirectBuffers.copyOf;

import io.ukehi.internal.archive.Recording;
import io.ukehi.internal.archive.TimesOfDay;
import io.ukehi.internal.observe.StateObserver;
import io.ukehi.internal.observe.StateView;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.replay.Replayer;
import io.ukehi.internal.statemachine.CommandLayout;
import io.ukehi.internal.statemachine.ForwardingServices;
import io.ukehi.replay.ReplayStep.Outcome;
import io.ukehi.statemachine.Callback;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SessionEnd;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.statemachine.StateMachineException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;

/** Stands between the applier and a state machine, and notes what each call does. */
final class ObservedMachine extends ForwardingStateMachine
{
    /** @param header of a command; otherwise null. */
    record Step(
        CommandHeader header,
        long index,
        Instant time,
        Instant timeOfDay,
        Callback callback,
        long id,
        String sender,
        Object command,
        Outcome outcome,
        Object result,
        List<Message> messages,
        List<Row> rows) implements ReplayStep
    {
    }

    private record Header(
        long index, long term, long fencingToken, long clusterTimeNs, long sessionId, long correlationId)
        implements CommandHeader
    {
    }

    StateView view = StateView.NONE;

    private final boolean isDecoding;
    private final ArrayDeque<Step> steps = new ArrayDeque<>();
    private final List<ReplayStep.Message> messages = new ArrayList<>();
    private final StepRows rows = new StepRows(this::rowOf);
    private final TimesOfDay times;
    private Supplier<EntryCursor> entry;
    private Runnable delivery;
    /** Why the present callback was undone; null if it was not. */
    private String refusal;
    private boolean hasListener;
    private boolean isWatching;

    /** @param isDecoding false if the steps need no rows, and keep their bytes. */
    ObservedMachine(final StateMachine machine, final TimesOfDay times, final boolean isDecoding)
    {
        super(machine);
        this.times = times;
        this.isDecoding = isDecoding;
    }

    /** The listener is called between two entries, so that what it throws is no failure of the state machine. */
    Replayer replayerFrom(final Recording.Start start, final Consumer<? super Step> listener)
    {
        delivery = () ->
        {
            rows.check();
            while (!steps.isEmpty())
            {
                listener.accept(steps.remove());
            }
        };
        final Replayer replayer = new Replayer(start, this, delivery);
        entry = replayer::entry;
        hasListener = null != listener;

        return replayer;
    }

    /** Applies the entries up to the second index. The listener gets those after the first. */
    void replay(final Replayer replayer, final long beforeIndex, final long toIndex)
    {
        replayer.start();
        replayer.applyTo(beforeIndex);
        isWatching = hasListener;
        try
        {
            replayer.applyTo(toIndex);
        }
        catch (final StateMachineException ex)
        {
            // The listener sees the call that has thrown.
            delivery.run();
            throw ex;
        }
    }

    @Override
    public void onStart(final Services services)
    {
        super.onStart(new ObservedServices(services));
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        if (!isWatching)
        {
            super.onCommand(header, buffer, offset, length, reply);
            return;
        }
        watch(Callback.COMMAND, header.sessionId(), header, () ->
        {
            super.onCommand(header, buffer, offset, length, reply);

            return view.reply(copyOf(reply.buffer(0), 0, reply.length()));
        });
    }

    @Override
    public void onTimer(final CommandHeader header, final long timerId)
    {
        watchEvent(Callback.TIMER, timerId, () -> super.onTimer(header, timerId));
    }

    @Override
    public void onSessionOpened(final long sessionId, final long clusterTimeNs)
    {
        watchEvent(Callback.SESSION_OPENED, sessionId, () -> super.onSessionOpened(sessionId, clusterTimeNs));
    }

    @Override
    public void onSessionClosed(final long sessionId, final long clusterTimeNs, final SessionEnd reason)
    {
        watchEvent(Callback.SESSION_CLOSED, sessionId, () -> super.onSessionClosed(sessionId, clusterTimeNs, reason));
    }

    @Override
    public void onNewTerm(final CommandHeader header)
    {
        watchEvent(Callback.NEW_TERM, header.term(), () -> super.onNewTerm(header));
    }

    @Override
    public void onRulesVersionRaised(final CommandHeader header)
    {
        watchEvent(Callback.RULES_VERSION_RAISED, header.rulesVersion(), () -> super.onRulesVersionRaised(header));
    }

    @Override
    public void onSkipped(final CommandHeader header, final Callback callback, final long id)
    {
        super.onSkipped(header, callback, id);
        if (isWatching)
        {
            add(callback, Callback.COMMAND == callback ? header.sessionId() : id, header, Outcome.FAILED, null);
        }
    }

    private void watchEvent(final Callback callback, final long id, final Runnable call)
    {
        if (!isWatching)
        {
            call.run();
            return;
        }
        watch(callback, id, null, () ->
        {
            call.run();

            return null;
        });
    }

    private void watch(final Callback callback, final long id, final CommandHeader header, final Supplier<Object> call)
    {
        Outcome outcome = Outcome.FAILED;
        Object result = null;
        refusal = null;
        try
        {
            result = call.get();
            refusal = result instanceof final StateView.Refusal ofReply ? ofReply.reason() : refusal;
            outcome = null != refusal ? Outcome.REFUSED : Outcome.APPLIED;
        }
        finally
        {
            add(callback, id, header, outcome, Outcome.REFUSED == outcome ? refusal : result);
        }
    }

    private void add(
        final Callback callback, final long id, final CommandHeader header, final Outcome outcome, final Object result)
    {
        final boolean isCommand = Callback.COMMAND == callback;
        if (isCommand || Callback.TIMER == callback || Outcome.FAILED == outcome || !rows.isEmpty() ||
            !messages.isEmpty())
        {
            final EntryCursor at = entry.get();
            final Header copy = !isCommand ? null :
                new Header(at.index(), at.term(), at.token(), at.clusterTimeNs(), id, header.correlationId());
            steps.add(new Step(copy, at.index(), Instant.EPOCH.plusNanos(at.clusterTimeNs()),
                times.at(at.index(), at.clusterTimeNs()), callback, id,
                isCommand ? senderOf(header) : null,
                isCommand ? view.command(CommandLayout.commandOf(at)) : null, outcome, result, List.copyOf(messages),
                rows.take()));
        }
        messages.clear();
    }

    ReplayStep.Row rowOf(final int table, final byte[] key, final byte[] value)
    {
        return new ReplayStep.Row(table, view.key(table, key), null == value ? null : view.value(table, value));
    }

    private static String senderOf(final CommandHeader header)
    {
        return null != header.senderName() || null == header.client() ? header.senderName() : header.client().name();
    }

    private final class ObservedServices extends ForwardingServices implements StateObserver
    {
        ObservedServices(final Services engine)
        {
            super(engine);
        }

        @Override
        public void onStart(final StateView ofMachine)
        {
            view = isDecoding ? ofMachine : view;
        }

        @Override
        public boolean isWatching()
        {
            return isWatching && isDecoding;
        }

        @Override
        public void onRow(final int table, final byte[] key, final byte[] value)
        {
            rows.put(table, key, value);
        }

        @Override
        public void onRefused(final String reason)
        {
            refusal = String.valueOf(reason);
        }

        @Override
        public long push(final long sessionId, final DirectBuffer buffer, final int offset, final int length)
        {
            return onMessage(false, sessionId, super.push(sessionId, buffer, offset, length), buffer, offset, length);
        }

        @Override
        public long publish(final long topic, final DirectBuffer buffer, final int offset, final int length)
        {
            return onMessage(true, topic, super.publish(topic, buffer, offset, length), buffer, offset, length);
        }

        private long onMessage(
            final boolean isOfTopic,
            final long target,
            final long number,
            final DirectBuffer buffer,
            final int offset,
            final int length)
        {
            if (isWatching && number > 0 && view.isShown(isOfTopic, target))
            {
                messages.add(
                    new ReplayStep.Message(isOfTopic, target, number, view.message(copyOf(buffer, offset, length))));
            }

            return number;
        }
    }
}
