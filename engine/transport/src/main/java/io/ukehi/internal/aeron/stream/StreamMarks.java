package io.ukehi.internal.aeron.stream;

import io.aeron.Aeron;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The {@link StreamMark marks} of a media driver's UDP streams, for its Aeron clients in the same process. The driver
 * reads the marks of its publications, and sets those of its images. Any thread.
 */
public final class StreamMarks
{
    /** Aeron's context is final, and has no field for its owner's use. */
    private static final Map<Aeron.Context, StreamMarks> BY_CLIENT = Collections.synchronizedMap(new WeakHashMap<>());

    /** By the id with which the driver has registered the publication or the image. */
    private final Map<Long, StreamMark> marks = new ConcurrentHashMap<>();

    /** Lets the Aeron client with this context find these marks. Returns the context. */
    public Aeron.Context shareWith(final Aeron.Context client)
    {
        BY_CLIENT.put(client, this);
        return client;
    }

    /** Null if the client's driver is in another process, or was not launched by Ukehi. */
    public static StreamMarks of(final Aeron aeron)
    {
        return BY_CLIENT.get(aeron.context());
    }

    public void add(final long registrationId, final StreamMark mark)
    {
        marks.put(registrationId, mark);
    }

    public void remove(final long registrationId)
    {
        marks.remove(registrationId);
    }

    /** The driver has ended. A mark leads to its reader's context, which could otherwise never be collected. */
    public void clear()
    {
        marks.clear();
    }

    /** Null if the stream has none. Allocates. */
    public StreamMark get(final long registrationId)
    {
        return marks.get(registrationId);
    }
}
