package io.ukehi.internal.cli.bridge;

import io.aeron.DirectBufferVector;
import io.aeron.cluster.service.ClientSession;
import io.aeron.logbuffer.BufferClaim;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A session that notes what the service does with it. */
final class ObservedSession implements ClientSession
{
    private final ClientSession session;
    private final ActionRecorder recorder;

    ObservedSession(final ClientSession session, final ActionRecorder recorder)
    {
        this.session = session;
        this.recorder = recorder;
    }

    @Override
    public long id()
    {
        return session.id();
    }

    @Override
    public int responseStreamId()
    {
        return session.responseStreamId();
    }

    @Override
    public String responseChannel()
    {
        return session.responseChannel();
    }

    @Override
    public byte[] encodedPrincipal()
    {
        return session.encodedPrincipal();
    }

    @Override
    public void close()
    {
        recorder.ask(Action.Kind.CLOSE, id(), 0, () ->
        {
            session.close();
            return true;
        });
    }

    @Override
    public boolean isClosing()
    {
        return session.isClosing();
    }

    @Override
    public long offer(final DirectBuffer buffer, final int offset, final int length)
    {
        return recorder.offer(Action.Kind.MESSAGE, id(), new UnsafeBuffer(buffer, offset, length),
            () -> session.offer(buffer, offset, length));
    }

    @Override
    public long offer(final DirectBufferVector[] vectors)
    {
        return recorder.offer(Action.Kind.MESSAGE, id(), ActionRecorder.join(vectors), () -> session.offer(vectors));
    }

    @Override
    public long tryClaim(final int length, final BufferClaim claim)
    {
        return recorder.claim(Action.Kind.MESSAGE, id(), claim, () -> session.tryClaim(length, claim));
    }

    @Override
    public String toString()
    {
        return session.toString();
    }
}
