package io.ukehi.internal.client;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.aeron.FragmentAssembler;
import io.aeron.Subscription;
import io.aeron.exceptions.AeronException;
import io.ukehi.internal.aeron.AsyncPublication;
import io.ukehi.internal.aeron.NamedDirectory;
import io.ukehi.internal.aeron.Outlet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;

/**
 * Reaches members through Aeron: one subscription, and a publication to each member. It opens the subscription again
 * after the media driver was lost. Owned by the thread that uses the client, except for one callback on Aeron's thread.
 */
public final class AeronClientPort implements ClientPort
{
    private static final int MAX_LOST_IMAGES = 64;

    /** On IPC, nodes use the streams below this one. */
    private static final int DRAWN_STREAM_ID_MIN = 1024;

    /** Interval between checks of the driver while no node is heard. */
    private static final long DRIVER_CHECK_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final AeronLink link;
    private final Receiver receiver;
    private final ResponseAddress responseAddress;
    private final int responseStreamId;
    private final int termLength;
    private final int fragmentLimit;
    // Aeron's thread adds to it. If it is full, only the memory of an unfinished message is lost.
    private final ManyToOneConcurrentArrayQueue<Integer> lostImages =
        new ManyToOneConcurrentArrayQueue<>(MAX_LOST_IMAGES);
    private FragmentAssembler assembler;
    private Subscription subscription;
    private AgentInvoker conductorInvoker;
    private boolean hasChecked;
    private long checkedNs;
    private boolean isLost;

    /** @throws RuntimeException if there is no media driver. */
    public AeronClientPort(final LinkSettings settings, final Receiver receiver)
    {
        this.receiver = receiver;
        termLength = settings.termLength();
        fragmentLimit = settings.fragmentLimit();
        responseStreamId = settings.responseStreamId() > 0 ?
            settings.responseStreamId() : ThreadLocalRandom.current().nextInt(DRAWN_STREAM_ID_MIN, Integer.MAX_VALUE);
        responseAddress = ResponseAddress.of(settings.responseChannel(), settings.members());
        link = new AeronLink(settings);
        try
        {
            listen();
        }
        catch (final Throwable ex)
        {
            link.close();
            throw ex;
        }
    }

    /** Whether Aeron's own property names a directory, or a driver runs in the default one. */
    public static boolean hasStandardDriver()
    {
        return null != System.getProperty(CommonContext.AERON_DIR_PROP_NAME) ||
            NamedDirectory.isActive(CommonContext.getAeronDirectoryName());
    }

    private void listen()
    {
        subscription = link.aeron().addSubscription(
            responseAddress.listenChannel(), responseStreamId, null, image -> lostImages.offer(image.sessionId()));
        conductorInvoker = link.aeron().conductorAgentInvoker();
        assembler = new FragmentAssembler(
            (buffer, offset, length, header) -> receiver.onMessage(header.sessionId(), buffer, offset, length));
        lostImages.clear();
    }

    @Override
    public Outlet open(final ClientEndpoint member)
    {
        final ChannelUri uri = ChannelUri.parse(member.channel());
        if (null == uri.get(CommonContext.TERM_LENGTH_PARAM_NAME))
        {
            uri.put(CommonContext.TERM_LENGTH_PARAM_NAME, Integer.toString(termLength));
        }
        return new AsyncPublication(link.aeron(), uri.toString(), member.streamId());
    }

    @Override
    public String responseChannel(final ClientEndpoint member)
    {
        final String resolved = subscription.tryResolveChannelEndpointPort();
        return null == resolved ? null : responseAddress.channelFor(member, resolved);
    }

    @Override
    public int responseStreamId()
    {
        return responseStreamId;
    }

    @Override
    public long draw()
    {
        return ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    }

    @Override
    public int poll()
    {
        if (isLost)
        {
            return 0;
        }
        final int work = link.invokeDriver() + (null == conductorInvoker ? 0 : conductorInvoker.invoke());
        final int fragments = subscription.poll(assembler, fragmentLimit);
        if (fragments > 0)
        {
            link.onRead(fragments);
        }
        return work + fragments;
    }

    @Override
    public void doWork(final boolean isSilent, final long nowNs)
    {
        if (isSilent && (!hasChecked || nowNs - checkedNs >= DRIVER_CHECK_NS))
        {
            hasChecked = true;
            checkedNs = nowNs;
            if (renew())
            {
                receiver.onPortRenewed(nowNs);
            }
        }
        for (Integer image = lostImages.poll(); null != image; image = lostImages.poll())
        {
            assembler.freeSessionBuffer(image);
            receiver.onImageLost(image);
        }
    }

    /** Checks the media driver. Returns whether it has just connected to a new one. */
    private boolean renew()
    {
        if (!isLost && !link.isLost(true))
        {
            return false;
        }
        if (!isLost)
        {
            isLost = true;
            closeParts();
        }
        if (!link.tryConnect())
        {
            return false;
        }
        try
        {
            listen();
            isLost = false;
        }
        catch (final AeronException ignore)
        {
            // The driver has stopped again already: the next check notices it.
        }
        return !isLost;
    }

    @Override
    public void onWork()
    {
        link.onWork();
    }

    @Override
    public void send()
    {
        if (!isLost)
        {
            link.invokeDriver();
        }
    }

    @Override
    public IdleStrategy idleStrategy()
    {
        return link.idleStrategy();
    }

    @Override
    public void wake()
    {
        link.wake();
    }

    @Override
    public boolean isReadOnly()
    {
        return null != link.security && link.security.isReadOnly();
    }

    @Override
    public String refusal()
    {
        return null == link.security ? null : link.security.refusal();
    }

    @Override
    public String keyProblems()
    {
        return null == link.security ? null : link.security.problems();
    }

    @Override
    public boolean isClosed()
    {
        return link.isClosed();
    }

    private void closeParts()
    {
        receiver.onPortLost();
        CloseHelper.quietClose(subscription);
    }

    @Override
    public void close()
    {
        if (!isLost && !link.aeron().isClosed())
        {
            closeParts();
        }
        isLost = true;
        link.close();
    }
}
