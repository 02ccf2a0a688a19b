package io.ukehi.sim.world;

import io.ukehi.client.SenderStatus;
import io.ukehi.internal.statemachine.SenderState;
import io.ukehi.internal.statemachine.Sessions;
import io.ukehi.once.NumberedReply;
import io.ukehi.sim.FaultKind;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.RunningMember;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Knows who has held each sender's name and what was applied for it, and compares that with what holders learn. */
final class SenderNames
{
    /** A sender's name. */
    static final class Name
    {
        final String text;
        /** Requests to remove it that may have succeeded. */
        int removals;
        /** Whether one of its programs makes its last calls. */
        boolean isFinishing;

        /** Since it was last removed. */
        private final List<Call> applied = new ArrayList<>();
        /** Who has taken it from another, in that order. */
        private final List<Holder> holders = new ArrayList<>();
        /** Sessions that have taken it, and of whose end the state machine has not heard. */
        private final Set<Long> sessions = new HashSet<>();
        private long sessionId;
        private long highestNumber;
        private boolean wasRemoved;

        Name(final String text)
        {
            this.text = text;
        }

        boolean hasSession()
        {
            return !sessions.isEmpty();
        }

        /** Of the present holder; 0 if it has none. */
        long holdingSessionId()
        {
            return sessions.contains(sessionId) ? sessionId : 0;
        }

        private boolean mayBeRemoved()
        {
            return wasRemoved || removals > 0;
        }
    }

    /** A process that wants a name. */
    static final class Holder
    {
        final Name name;
        private final String process;
        /** What was applied when it took the name; null before. */
        private List<Call> inherited;
        /** Whether its program has learned that it has the name. */
        private boolean isReady;

        private Holder(final Name name, final String process)
        {
            this.name = name;
            this.process = process;
        }
    }

    private final SimWorld world;
    /** By the descriptions of their processes. */
    private final Map<String, Holder> holders = new HashMap<>();
    private final Map<Long, Name> bySession = new HashMap<>();

    SenderNames(final SimWorld world)
    {
        this.world = world;
    }

    /** The number of the order after another. There are gaps. */
    static long after(final long number)
    {
        return number + 1 + Math.floorMod(SimRandom.mix(number), 4);
    }

    private static long lastNumberOf(final List<Call> applied)
    {
        return applied.isEmpty() ? 0 : applied.getLast().number;
    }

    Holder newHolder(final Name name, final String process)
    {
        holders.put(process, new Holder(name, process));
        return holders.get(process);
    }

    /** A member's state machine learns of a session. */
    void onSessionOpened(final RunningMember node, final long sessionId)
    {
        final SenderState sender = node.replica().sessions().get(sessionId).sender();
        if (null == sender || bySession.containsKey(sessionId))
        {
            return;
        }
        final Holder holder = holders.get(sender.holder());
        final Name name = holder.name;
        if (0 == sender.lastNumber() && !name.applied.isEmpty() && name.removals > 0)
        {
            name.removals--;
            name.wasRemoved = true;
            name.applied.clear();
        }
        Rule.check(sender.lastNumber() == lastNumberOf(name.applied),
            "a name keeps its last number until an operator removes it", node.id(), sessionId);
        if (name.holders.isEmpty() || holder != name.holders.getLast())
        {
            Rule.check(!holder.isReady, "an earlier holder never takes the name back", node.id(), sessionId);
            name.holders.add(holder);
        }
        holder.inherited = holder.isReady ? holder.inherited : List.copyOf(name.applied);
        name.sessionId = sessionId;
        name.sessions.add(sessionId);
        bySession.put(sessionId, name);
    }

    /** A member's state machine learns of the end of a session. */
    void onSessionClosed(final long sessionId)
    {
        final Name name = bySession.get(sessionId);
        if (null != name)
        {
            name.sessions.remove(sessionId);
        }
    }

    /** A member's state machine gets a numbered command, as the first of all. */
    void onApplied(final RunningMember node, final long sessionId, final Call call)
    {
        final Name name = call.holder.name;
        Rule.check(sessionId == name.sessionId && call.holder == name.holders.getLast(),
            "no command of an earlier holder is applied", node.id(), call.index);
        Rule.check(call.number == after(lastNumberOf(name.applied)),
            "the orders of a name are applied once each, in order, and without a gap", node.id(), call.index);
        name.applied.add(call);
        name.highestNumber = Math.max(name.highestNumber, call.number);
    }

    /** A program has learned that it has its name, and handles the newest replies. */
    void onReady(final User user, final Holder holder, final long lastApplied, final List<NumberedReply> replies)
    {
        final List<Call> applied = holder.inherited;
        holder.isReady = true;
        user.check(null != applied && lastApplied == lastNumberOf(applied), "a new holder learns the last number");
        final int first = applied.size() - replies.size();
        user.check(first >= 0, "the newest replies are those of the last commands");
        user.check(applied.subList(0, first).stream().allMatch(call -> call.isHandled),
            "the newest replies include each one that no holder has handled");
        for (int i = 0; i < replies.size(); i++)
        {
            final NumberedReply reply = replies.get(i);
            final Call call = applied.get(first + i);
            user.check(call.number == reply.number() &&
                call.hasResult(reply.index(), reply.fencingToken(), reply.reply()),
                "the newest replies are those of the last commands");
            if (!call.isHandled)
            {
                world.hit(FaultKind.REPLY_INHERITED);
            }
            call.isHandled = true;
        }
    }

    /** A client says that it cannot take its name, or has lost it. */
    void onLoss(final User user, final Holder holder, final String successor, final boolean isShutOut)
    {
        final List<Holder> all = holder.name.holders;
        if (null == successor)
        {
            // Names without a session may keep so many replies that there is no room for another name.
            user.check(isShutOut || holder.name.mayBeRemoved() || !holder.isReady && world.hasLongReplies(),
                "a client keeps its name when its session expires, and its error names a successor");
            return;
        }
        world.hit(FaultKind.SENDER_OVERTAKEN);
        user.check(all.contains(holder) &&
            all.subList(all.indexOf(holder) + 1, all.size()).stream().anyMatch(next -> next.process.equals(successor)),
            "the error of an earlier holder names a later one");
    }

    /** A leader has listed the names. While there are faults, it may be a former one. */
    void onListed(final User user, final Name name, final List<SenderStatus> senders)
    {
        final SenderStatus status =
            senders.stream().filter(sender -> name.text.equals(sender.name())).findAny().orElse(null);
        user.check(null == status || status.lastApplied() <= name.highestNumber && holders.containsKey(status.holder()),
            "the list of names shows only what has happened");
        user.check(User.Phase.HEALTHY != user.phase || (null == status ? name.removals > 0 :
            status.lastApplied() == lastNumberOf(name.applied) && status.isInUse() == name.hasSession() ||
            name.hasSession() || !world.users().isRestingAtLast()), "a name is listed also when nobody uses it");
    }

    /** Bytes of the replies that the names without a session keep. */
    static long idleBytes(final Sessions sessions)
    {
        long bytes = 0;
        for (final SenderState sender : sessions.senders().after(""))
        {
            bytes += sender.isInUse() ? 0 : sender.keptBytes();
        }
        return bytes;
    }

    /** Whether the names without a session keep so many replies that other clients' commands may have to wait. */
    static boolean fillMemory(final Sessions sessions)
    {
        return idleBytes(sessions) >= sessions.memory().limit() / 2;
    }

    /** Bytes of all kept replies, counted anew. */
    static long keptBytes(final Sessions sessions)
    {
        long bytes = idleBytes(sessions);
        for (int i = 0; i < sessions.count(); i++)
        {
            bytes += sessions.at(i).keptBytesFrom(0);
        }
        return bytes;
    }

    /** A member has taken a step. */
    void check(final SimNode node)
    {
        final Sessions sessions = node.replica().sessions();
        Rule.check(keptBytes(sessions) == sessions.memory().keptBytes(),
            "the replies of names count against the budget", node.id(), node.replica().appliedIndex());
        if (fillMemory(sessions))
        {
            // Only the next holder or an operator can free this memory.
            world.users().onOverload();
        }
    }
}
