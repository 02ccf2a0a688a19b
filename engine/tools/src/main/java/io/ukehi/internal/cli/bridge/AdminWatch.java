package io.ukehi.internal.cli.bridge;

import io.aeron.Aeron;
import io.aeron.Subscription;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.codecs.AdminRequestDecoder;
import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.Header;
import java.util.Objects;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/** Listens beside the gateway for admin requests, which it refuses and which never reach the service. */
final class AdminWatch implements AutoCloseable
{
    private static final int FRAGMENT_LIMIT = 10_000;

    private final ConsensusModule.Context ingress;
    private final Findings findings;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final FragmentHandler handler = this::onFragment;
    private boolean isOpened;
    /** A client of the clients' media driver, for ingress by IPC. */
    private Aeron ownClient;
    private Subscription subscription;

    AdminWatch(final ConsensusModule.Context ingress, final Findings findings)
    {
        this.ingress = ingress;
        this.findings = findings;
    }

    /** Call it when the gateway listens, so that the gateway explains an endpoint that is unfit. Idempotent. */
    void open()
    {
        if (isOpened)
        {
            return;
        }
        isOpened = true;
        try
        {
            if (null == ingress.aeron())
            {
                ownClient = Aeron.connect(
                    new Aeron.Context().aeronDirectoryName(ingress.aeronDirectoryName()).errorHandler(this::onError));
            }
            subscription = Objects.requireNonNullElse(ownClient, ingress.aeron())
                .addSubscription(Ingress.channel(ingress).toString(), ingress.ingressStreamId());
        }
        catch (final AeronException ex)
        {
            onError(ex);
        }
    }

    private void onError(final Throwable error)
    {
        findings.add(Verdict.NOT_CHECKED, AdminWatch.class, "admin requests cannot be seen: " + error, null);
    }

    void poll()
    {
        if (null != subscription)
        {
            subscription.poll(handler, FRAGMENT_LIMIT);
        }
    }

    private void onFragment(final DirectBuffer buffer, final int offset, final int length, final Header frame)
    {
        if (0 != (frame.flags() & FrameDescriptor.BEGIN_FRAG_FLAG) && length >= MessageHeaderDecoder.ENCODED_LENGTH &&
            AdminRequestDecoder.TEMPLATE_ID == header.wrap(buffer, offset).templateId())
        {
            findings.add(Verdict.UNSUPPORTED, AdminWatch.class, "the client sends an admin request, which the " +
                "gateway refuses. \"ukehi snapshot\" asks for a snapshot", null);
        }
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(subscription, ownClient);
    }
}
