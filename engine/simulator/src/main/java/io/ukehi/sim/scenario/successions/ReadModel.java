package io.ukehi.sim.scenario.successions;

import io.ukehi.client.AsyncSubscription;
import io.ukehi.client.SteppedClient;
import io.ukehi.push.MessageListener;
import io.ukehi.push.Position;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.tap.LogListener;
import io.ukehi.tap.LogSubscriber;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Follows the log or the topic of {@link Receipts}, keeps the last number, and resumes at a stored position. */
final class ReadModel implements LogListener, MessageListener<byte[]>, SnapshotLoader
{
    /** Instead of a number: the model has a snapshot's state, or knows that it has missed messages. */
    private static final long ANY = -1;

    /** How often it was told of another history. */
    int toldCount;

    private final Successions world;
    /** Null for a model that follows the log. */
    private final SteppedClient client;
    private LogSubscriber subscriber;
    private AsyncSubscription subscription;
    private Position stored;
    private long last;
    private boolean isOn;

    ReadModel(final Successions world, final SteppedClient client)
    {
        this.world = world;
        this.client = client;
        stored = null == client ? Position.ofIndex(1) : Position.FIRST;
    }

    void run(final boolean isWanted)
    {
        isOn = isWanted;
        if (!isOn && null != subscriber)
        {
            stored = Position.parse(subscriber.position().toString());
            subscriber.close();
            subscriber = null;
        }
        if (!isOn && null != subscription)
        {
            subscription.close();
            subscription = null;
        }
    }

    void step()
    {
        if (isOn && null == client)
        {
            subscriber = null == subscriber ? LogSubscriber.from(world.newContext(), stored) : subscriber;
            subscriber.poll(this);
        }
        else if (isOn && null == subscription)
        {
            subscription = client.client.subscribe(Receipts.TOPIC, stored, this);
        }
    }

    boolean hasReached(final long number)
    {
        return number == last || ANY == last;
    }

    private void take(final long number)
    {
        world.check(ANY == last || last == world.numberBefore(number),
            "a reader is told before it gets another history", this + " gets " + number);
        last = number;
    }

    @Override
    public void onCommand(final CommandHeader header, final DirectBuffer buffer, final int offset, final int length)
    {
        take(buffer.getLong(offset));
    }

    @Override
    public void onMessage(final byte[] message, final long index, final Position next)
    {
        take(new UnsafeBuffer(message).getLong(0));
        stored = Position.parse(next.toString());
    }

    @Override
    public void onMissed(final long firstNumber, final long lastNumber)
    {
        last = ANY;
    }

    @Override
    public void onOtherHistory(final Position position)
    {
        world.say(this + " is told of another history than " + position);
        toldCount++;
        last = 0;
        stored = Position.FIRST;
        subscription = null;
    }

    @Override
    public SnapshotLoader onSnapshot(final long nextIndex, final long snapshotIndex)
    {
        last = ANY;
        return this;
    }

    @Override
    public void onRecord(final DirectBuffer buffer, final int offset, final int length)
    {
    }

    @Override
    public void onEnd()
    {
    }

    @Override
    public String toString()
    {
        return "the reader of the " + (null == client ? "log" : "topic") + ", at " + last + ",";
    }
}
