package io.ukehi.sim.world;

import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.WrappedMachine;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A state machine that also sends messages: on topics, and to the session whose command it applies. What it sends
 * follows from the entry, and {@link Subscribers} know it.
 */
final class PushingMachine extends WrappedMachine
{
    private static final int BURST = 6;

    private final Subscribers subscribers;
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[Subscribers.MAX_LENGTH]);

    PushingMachine(final StateMachine machine, final Subscribers subscribers)
    {
        super(machine);
        this.subscribers = subscribers;
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        machine.onCommand(header, buffer, offset, length, reply);
        final SimRandom random = new SimRandom(~header.index() ^ header.clusterTimeNs());
        if (0 == random.nextInt(3))
        {
            for (int i = 0 == random.nextInt(8) ? BURST : 1; i > 0; i--)
            {
                send(random, header.index(), header.sessionId());
            }
        }
    }

    @Override
    public void onSessionOpened(final long sessionId, final long clusterTimeNs)
    {
        machine.onSessionOpened(sessionId, clusterTimeNs);
        send(new SimRandom(sessionId), sessionId, sessionId);
    }

    private void send(final SimRandom random, final long index, final long sessionId)
    {
        final long seed = random.nextLong();
        final int length = Subscribers.write(message, seed);
        final Subscribers.Message sent = Subscribers.Message.of(index, message, 0, length);
        if (sessionId > 0 && random.nextBoolean())
        {
            final long number = services.push(sessionId, message, 0, length);
            Rule.check(number > 0, "a session can be sent to while its commands are applied", 0, index);
            subscribers.onSent(true, sessionId, number, sent);
        }
        else
        {
            final long topic = random.nextInt(Subscribers.TOPICS);
            subscribers.onSent(false, topic, services.publish(topic, message, 0, length), sent);
        }
    }
}
