package io.ukehi.internal.client.link;

import io.ukehi.internal.connection.FragmentReceiver;
import io.ukehi.internal.connection.Outlet;
import io.ukehi.internal.thread.Rehearsal;
import org.agrona.CloseHelper;
import org.agrona.concurrent.IdleStrategy;

import java.util.ArrayList;
import java.util.List;

/**
 * Reaches members on this machine through the shared memory of their media drivers, and all others through a driver of
 * the client's own. So the client keeps the cluster while a member beside it is down.
 * <p>
 * In some cases a client without a certificate borrows a local member's driver for the network, and runs none of its
 * own. It starts its own for the time in which that driver is down, except in the first case.
 * <pre>
 *   the driver has security               only that driver can encrypt
 *   the driver is external                it outlives the member, and may have its own names or sockets
 *   the client has a fixed port           several clients can share a port only on one driver
 *   the client cannot start a driver      as on a file system that is read-only
 * </pre>
 * Owned by the thread that uses the client.
 */
final class IpcClientPort implements ClientPort
{
    private final IpcMember[] members;
    private final AeronClientPort network;
    private final Listener listener;
    private final boolean hasCertificate;
    private final IdleStrategy idleStrategy;
    private final IpcIdle ipcIdle;
    private final Rehearsal rehearsal = new Rehearsal(new LoopbackStream(), System::nanoTime);
    /** Whether any driver that runs is better than one of the client's own. */
    private boolean prefersBorrowing;
    /** The directory of the borrowed driver; null if there is none. */
    private String borrowed;

    /** @throws RuntimeException if the client may not use a member's driver, or has no driver for the network. */
    IpcClientPort(final LinkSettings settings, final FragmentReceiver receiver, final Listener listener)
    {
        this.listener = listener;
        hasCertificate = null != settings.securityDirectoryName();
        prefersBorrowing = ResponseAddress.of(settings.responseChannel(), false).hasFixedPort();
        final List<IpcMember> opened = new ArrayList<>();
        try
        {
            settings.members().stream().filter(ClientEndpoint::isIpc)
                .forEach(endpoint -> opened.add(new IpcMember(settings, endpoint, receiver)));
            opened.forEach(IpcMember::awaitFirstLook);
            members = opened.toArray(IpcMember[]::new);
            network = openNetwork(settings, receiver);
        }
        catch (final Throwable ex)
        {
            CloseHelper.quietCloseAll(opened);
            throw ex;
        }
        opened.forEach(member -> member.watcher.onChange(network::wake));
        ipcIdle = new IpcIdle(members, network.idleStrategy(), settings.idleStrategy(), () -> null != borrowed);
        idleStrategy = settings.hasIdleStrategy() ? settings.idleStrategy() : ipcIdle;
        // A borrowed driver is warm. With security the process must open no port that lacks it.
        if (settings.warmUp() && null == borrowed && !hasCertificate && members.length < settings.members().size())
        {
            rehearsal.start();
        }
    }

    private AeronClientPort openNetwork(final LinkSettings settings, final FragmentReceiver receiver)
    {
        borrowed = chooseDriver();
        try
        {
            return new AeronClientPort(settings, borrowed, receiver, listener);
        }
        catch (final RuntimeException ex)
        {
            prefersBorrowing = true;
            if (null != borrowed || null == chooseDriver())
            {
                throw ex;
            }
            return openNetwork(settings, receiver);
        }
    }

    /** The directory of the driver to borrow; null for the client's own. */
    private String chooseDriver()
    {
        for (final IpcMember member : members)
        {
            final LocalDriver driver = member.watcher.driver();
            if (!hasCertificate && null != driver &&
                (driver.isSecured() || driver.isRunning() && (driver.isExternal() || prefersBorrowing)))
            {
                return driver.directoryName();
            }
        }
        return null;
    }

    /** Returns null for a member without an IPC endpoint. */
    private IpcMember localOf(final ClientEndpoint endpoint)
    {
        for (final IpcMember member : members)
        {
            if (member.id == endpoint.memberId())
            {
                return member;
            }
        }
        return null;
    }

    @Override
    public Outlet open(final ClientEndpoint member, final int termLength, final boolean isGrowth)
    {
        final IpcMember local = localOf(member);
        if (member.isIpc() && null == local.link)
        {
            throw new IllegalStateException("not reached by IPC, because " + local.watcher.problem());
        }
        if (member.isIpc())
        {
            return local.link.open(member, termLength);
        }
        final Outlet outlet = network.open(member, termLength, isGrowth);
        if (null != local)
        {
            local.onDetour(outlet);
        }
        return outlet;
    }

    @Override
    public boolean hasImage(final int image)
    {
        for (final IpcMember member : members)
        {
            if (null != member.link && member.link.replies().hasImage(image))
            {
                return true;
            }
        }
        return network.hasImage(image);
    }

    @Override
    public String responseChannel(final ClientEndpoint member)
    {
        return network.responseChannel(member);
    }

    @Override
    public int responseStreamId(final ClientEndpoint member)
    {
        return member.isIpc() ? localOf(member).link.replies().streamId : network.responseStreamId(member);
    }

    @Override
    public long randomId()
    {
        return network.randomId();
    }

    @Override
    public long epochNs()
    {
        return network.epochNs();
    }

    @Override
    public String processName()
    {
        return network.processName();
    }

    @Override
    public int poll()
    {
        int work = 0;
        for (final IpcMember member : members)
        {
            work += null == member.link ? 0 : member.link.poll();
        }
        return work + network.poll();
    }

    @Override
    public void doWork(final boolean isSilent, final long nowNs)
    {
        for (final IpcMember member : members)
        {
            member.doWork(network.sleeper(), listener, nowNs);
        }
        borrowed = chooseDriver();
        network.borrow(borrowed, nowNs);
        network.doWork(isSilent, nowNs);
    }

    @Override
    public void onWork()
    {
        boolean isByIpc = false;
        for (final IpcMember member : members)
        {
            isByIpc |= null != member.link && member.link.ring();
        }
        ipcIdle.onSent(isByIpc);
        network.onWork();
    }

    @Override
    public void onHeld(final long ns)
    {
        network.onHeld(ns);
    }

    @Override
    public void send()
    {
        network.send();
    }

    @Override
    public void pause()
    {
        network.pause();
    }

    @Override
    public IdleStrategy idleStrategy()
    {
        return idleStrategy;
    }

    @Override
    public void wake()
    {
        network.wake();
    }

    @Override
    public boolean isReadOnly()
    {
        return network.isReadOnly();
    }

    @Override
    public String refusal()
    {
        return network.refusal();
    }

    @Override
    public String keyProblems()
    {
        return network.keyProblems();
    }

    @Override
    public boolean isClosed()
    {
        return network.isClosed();
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(() -> CloseHelper.closeAll(members), network, rehearsal);
    }
}
