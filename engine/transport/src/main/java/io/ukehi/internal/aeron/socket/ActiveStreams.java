package io.ukehi.internal.aeron.socket;

import io.aeron.driver.IpcPublication;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.PublicationImage;
import io.aeron.driver.media.UdpTransportPoller;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.ukehi.internal.aeron.stream.StreamKey;
import io.ukehi.internal.aeron.stream.StreamMark;
import io.ukehi.internal.aeron.stream.StreamMarks;
import io.ukehi.internal.aeron.version.AeronInternals;
import io.ukehi.internal.aeron.version.AeronPart;
import io.ukehi.internal.aeron.version.StreamDuties;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.ArrayListUtil;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.Agent;

/**
 * A media driver's cycle for only the streams that have something to do. Aeron's own cycle looks into the memory of
 * every stream three times, so each idle client would add to every command's latency. {@link WholeCycles} says when
 * that one must run all the same.
 * <pre>
 *                  becomes active when                        and stays active
 *   a publication  its writer sets its {@link StreamMark},            while it sends, while its socket refuses,
 *                  or its receiver sends something            and for ever if its writer sets no mark
 *   an image       a datagram comes                           until its readers have reached the newest data
 * </pre>
 * A stream also stays active while it has a timer for a loss. The whole cycles serve all streams, so one that this
 * class overlooks is only slower.
 * <p>
 * Owned by the thread that runs the whole driver.
 */
public final class ActiveStreams
{
    private static final int ANSWERS_PER_STREAM = 4;

    private final class Outgoing
    {
        private final NetworkPublication publication;
        private final StreamMark mark = new StreamMark();
        private boolean isActive;
        private boolean isClosed;
        /** Whether it has done or is waiting for something since the end of the last cycle. */
        private boolean isNeeded;

        Outgoing(final NetworkPublication publication)
        {
            this.publication = publication;
            mark.readBy(inbox, this::activate);
        }

        void activate()
        {
            isNeeded = true;
            if (!isActive && !isClosed)
            {
                isActive = true;
                outgoing.add(this);
            }
        }
    }

    public final StreamMarks marks = new StreamMarks();
    private final DriverSockets sockets;
    private final StreamMark.Inbox inbox = new StreamMark.Inbox();
    /** By {@link StreamKey#of}. */
    private final Long2ObjectHashMap<Outgoing> byKey = new Long2ObjectHashMap<>();
    private final List<Outgoing> all = new ArrayList<>();
    private final ArrayList<Outgoing> outgoing = new ArrayList<>();
    private final ArrayList<StreamWindow> incoming = new ArrayList<>();
    private MediaDriver.Context context;
    private UdpTransportPoller dataSockets;
    private UdpTransportPoller controlSockets;
    private List<?> images;
    private List<?> ipcPublications;
    private boolean mayHaveAnswers;
    /** False once a stream has sockets or a window of the user's choice, which tell this class nothing. */
    private boolean knowsAllStreams = !DriverSockets.hasOtherSockets();

    ActiveStreams(final DriverSockets sockets)
    {
        this.sockets = sockets;
    }

    /** After the launch of a driver that runs on one thread. */
    public void onLaunched(final MediaDriver.Context driverContext, final Agent conductor)
    {
        if (StreamDuties.arePossible())
        {
            context = driverContext;
            dataSockets = (UdpTransportPoller)AeronInternals.use(AeronPart.DATA_POLLER, context);
            controlSockets = (UdpTransportPoller)AeronInternals.use(AeronPart.CONTROL_POLLER, context);
            images = (List<?>)AeronInternals.use(AeronPart.IMAGES, conductor);
            ipcPublications = (List<?>)AeronInternals.use(AeronPart.IPC_PUBLICATIONS, conductor);
        }
    }

    void onUnknownStreams()
    {
        knowsAllStreams = false;
    }

    /** The streams that a whole cycle visits; 0 if only such cycles can serve them. */
    public int streamCount()
    {
        return null != context && knowsAllStreams ? all.size() + images.size() : 0;
    }

    /** The streams that the next cycle serves. */
    public int activeCount()
    {
        return outgoing.size() + incoming.size();
    }

    void add(final NetworkPublication publication)
    {
        final Outgoing stream = new Outgoing(publication);
        all.add(stream);
        byKey.put(StreamKey.of(publication.sessionId(), publication.streamId()), stream);
        marks.add(publication.subscribableRegistrationId(), stream.mark);
        stream.activate();
    }

    void remove(final NetworkPublication publication)
    {
        marks.remove(publication.subscribableRegistrationId());
        // With few streams no cycle does this, and the inbox would keep each closed one.
        inbox.drain();
        for (int i = all.size() - 1; i >= 0; i--)
        {
            final Outgoing stream = all.get(i);
            if (publication == stream.publication)
            {
                stream.isClosed = true;
                all.remove(i);
                outgoing.remove(stream);
                // A user can give two channels the same ids.
                byKey.remove(StreamKey.of(publication.sessionId(), publication.streamId()), stream);
            }
        }
    }

    /** A publication has something to do that its writer does not announce. */
    void activate(final int sessionId, final int streamId)
    {
        final Outgoing stream = byKey.get(StreamKey.of(sessionId, streamId));
        if (null != stream)
        {
            stream.activate();
        }
    }

    /** @param imageId with which the driver registers the stream's image. */
    void add(final StreamWindow stream, final long imageId)
    {
        stream.imageId = imageId;
        if (!DriverSockets.hasOtherSockets())
        {
            marks.add(imageId, stream.mark);
        }
    }

    void activate(final StreamWindow stream)
    {
        if (!stream.isActive)
        {
            stream.isActive = true;
            incoming.add(stream);
        }
    }

    void remove(final StreamWindow stream)
    {
        marks.remove(stream.imageId);
        incoming.remove(stream);
    }

    /** As a cycle of Aeron's sender. Returns the bytes sent and received. */
    public int send(final long nowNs)
    {
        context.senderCachedNanoClock().update(nowNs);
        final int receivedLength = controlSockets.pollTransports();
        inbox.drain();
        int length = 0;
        for (int i = 0; i < outgoing.size(); i++)
        {
            final Outgoing stream = outgoing.get(i);
            stream.isNeeded = false;
            final int sent = StreamDuties.send(stream.publication, nowNs);
            stream.isNeeded |= sent > 0;
            length += sent;
        }
        context.systemCounters().get(SystemCounterDescriptor.BYTES_SENT).getAndAddRelease(length);
        return length + receivedLength;
    }

    /** A socket with many streams has had a status message or the like, and may have more. */
    void onAnswer()
    {
        mayHaveAnswers = true;
    }

    /**
     * Aeron reads one datagram from a socket in each cycle, but each stream gets several status messages a second. So
     * they would pile up while duty cycles are long. Returns the bytes read.
     */
    public int readAnswers()
    {
        int length = 0;
        for (int i = 0; mayHaveAnswers && null != controlSockets && i < ANSWERS_PER_STREAM * all.size(); i++)
        {
            mayHaveAnswers = false;
            length += controlSockets.pollTransports();
        }
        return length;
    }

    /** As a cycle of Aeron's receiver and conductor, right after {@link #send}. Returns work done. */
    public int receive(final long nowNs)
    {
        context.receiverCachedNanoClock().update(nowNs);
        context.cachedNanoClock().update(nowNs);
        sockets.pollSecondSockets(context);
        final int length = dataSockets.pollTransports();
        context.systemCounters().get(SystemCounterDescriptor.BYTES_RECEIVED).getAndAddRelease(length);
        return length + serveImages(nowNs) + updateLimits();
    }

    private int serveImages(final long nowNs)
    {
        int workCount = 0;
        for (int i = incoming.size() - 1; i >= 0; i--)
        {
            final StreamWindow stream = incoming.get(i);
            stream.image = null == stream.image ? imageOf(stream) : stream.image;
            stream.isScanned = false;
            workCount += null == stream.image ? 0 : StreamDuties.scan(stream.image, nowNs);
            // Aeron no longer scans an image that has ended, and its sender must hear nothing of it.
            workCount += stream.isScanned ? StreamDuties.answer(stream.image, nowNs) : 0;
            if (!stream.isScanned || stream.isAtRest)
            {
                stream.isActive = false;
                ArrayListUtil.fastUnorderedRemove(incoming, i);
            }
        }
        return workCount;
    }

    private PublicationImage imageOf(final StreamWindow stream)
    {
        for (int i = images.size() - 1; i >= 0; i--)
        {
            if (images.get(i) instanceof final PublicationImage image && stream.imageId == image.correlationId())
            {
                return image;
            }
        }
        return null;
    }

    private int updateLimits()
    {
        int workCount = 0;
        for (int i = outgoing.size() - 1; i >= 0; i--)
        {
            final Outgoing stream = outgoing.get(i);
            final int work = StreamDuties.updateLimit(stream.publication);
            workCount += work;
            if (0 == work && !stream.isNeeded && stream.mark.hasWriter())
            {
                stream.isActive = false;
                ArrayListUtil.fastUnorderedRemove(outgoing, i);
            }
        }
        for (int i = 0; i < ipcPublications.size(); i++)
        {
            workCount += StreamDuties.updateLimit((IpcPublication)ipcPublications.get(i));
        }
        return workCount;
    }
}
