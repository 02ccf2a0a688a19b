package io.ukehi.internal.client.link;

import io.ukehi.internal.shm.Doorbell;
import io.ukehi.internal.thread.PollFirst;
import io.ukehi.internal.thread.ResetByWork;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SystemNanoClock;

import java.util.function.BooleanSupplier;

/**
 * How the thread of a client with IPC waits. It sleeps until its own media driver has received something, or a member
 * rings its {@link Doorbell}. A reply through shared memory often comes sooner than a thread wakes up, so after a
 * message by IPC it {@link PollFirst polls first}. Owned by that thread.
 */
final class IpcIdle implements ResetByWork
{
    private final IpcMember[] members;
    private final IdleStrategy sleeping;
    private final IdleStrategy looking;
    private final BooleanSupplier isBorrowing;
    private final PollFirst polling;
    private boolean isPolling;

    /**
     * @param sleeping    waits for the client's own driver.
     * @param looking     waits between two polls while a message may come that wakes nobody.
     * @param isBorrowing whether datagrams come through the driver of another process.
     */
    IpcIdle(
        final IpcMember[] members,
        final IdleStrategy sleeping,
        final IdleStrategy looking,
        final BooleanSupplier isBorrowing)
    {
        this.members = members;
        this.sleeping = sleeping;
        this.looking = looking;
        this.isBorrowing = isBorrowing;
        polling = new PollFirst(new Rest(), Thread::yield, () -> false, SystemNanoClock.INSTANCE);
    }

    /** The client has sent a message. */
    void onSent(final boolean isByIpc)
    {
        isPolling = isByIpc;
    }

    @Override
    public void idle()
    {
        if (isPolling)
        {
            polling.idle();
        }
        else
        {
            rest();
        }
    }

    @Override
    public void reset()
    {
        polling.reset();
    }

    private void rest()
    {
        boolean hasToLook = isBorrowing.getAsBoolean();
        for (final IpcMember member : members)
        {
            hasToLook |= null != member.link && member.link.hasToLook();
        }
        if (hasToLook)
        {
            looking.idle();
            return;
        }
        boolean isJustTold = false;
        for (final IpcMember member : members)
        {
            isJustTold |= null != member.link && member.link.onSleep();
        }
        if (!isJustTold)
        {
            sleeping.idle();
        }
    }

    /** What {@link PollFirst} does when it does not poll. */
    private final class Rest implements ResetByWork
    {
        @Override
        public void idle()
        {
            rest();
        }

        @Override
        public void reset()
        {
            for (final IpcMember member : members)
            {
                if (null != member.link)
                {
                    member.link.onAwake();
                }
            }
            sleeping.reset();
            looking.reset();
        }
    }
}
