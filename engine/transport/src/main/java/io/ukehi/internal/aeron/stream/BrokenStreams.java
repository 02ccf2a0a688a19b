package io.ukehi.internal.aeron.stream;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.Image;
import io.aeron.LogBuffers;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.PublicationImage;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.ukehi.internal.aeron.version.AeronPart;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;

/**
 * The error handler of an embedded driver. It ends a stream whose frames make Aeron's conductor throw.
 * <p>
 * The conductor trusts the length in each frame when it looks for gaps. A check of datagrams cannot make that safe,
 * because frames that overlap turn any payload into a header. After a wrong length the conductor would throw in each
 * cycle, before it gives any publication room. Aeron has no public way to find that stream, or to end it at once. So
 * this class calls its internals, and only after such an exception.
 * <p>
 * For a driver whose conductor and receiver share a thread.
 */
public final class BrokenStreams implements ErrorHandler
{
    private static final String SCAN = AeronPart.SCAN_IMAGE.memberName();

    private final MediaDriver.Context context;
    private final Supplier<Agent> conductor;
    private final ErrorHandler errors;

    /** Takes the place of the context's handler, if it has one, and passes errors on to that. */
    public BrokenStreams(final MediaDriver.Context context, final Supplier<Agent> conductor)
    {
        this.context = context;
        this.conductor = conductor;
        errors = null == context.errorHandler() ? error -> {} : context.errorHandler();
    }

    /**
     * For a subscriber that cannot read on. After a rejection alone the driver would keep the stream's file until the
     * subscriber has read all of it.
     */
    public static void end(final Aeron aeron, final Image image, final String reason)
    {
        image.reject(reason);
        revoke(aeron.context(), CommonContext.IPC_CHANNEL.equals(image.sourceIdentity()), image.correlationId());
    }

    /** Over IPC, a subscriber reads the file of the publication. */
    private static void revoke(final CommonContext driver, final boolean isIpc, final long id)
    {
        try (LogBuffers log = new LogBuffers(
            Path.of(driver.aeronDirectoryName(), isIpc ? "publications" : "images", id + ".logbuffer").toString()))
        {
            LogBufferDescriptor.isPublicationRevoked(log.metaDataBuffer(), true);
        }
    }

    @Override
    public void onError(final Throwable error)
    {
        boolean isExplained = false;
        try
        {
            if (Arrays.stream(error.getStackTrace()).anyMatch(frame -> SCAN.equals(frame.getMethodName())))
            {
                for (final Object image : (List<?>)AeronPart.IMAGES.of(conductor.get()))
                {
                    isExplained |= endIfBroken((PublicationImage)image);
                }
            }
        }
        catch (final Exception ex)
        {
            errors.onError(new IllegalStateException("cannot end the stream that has caused " + error, ex));
            return;
        }
        if (!isExplained)
        {
            errors.onError(error);
        }
    }

    private boolean endIfBroken(final PublicationImage image) throws ReflectiveOperationException
    {
        try
        {
            AeronPart.SCAN_IMAGE.of(image, context.nanoClock().nanoTime());
            return false;
        }
        catch (final InvocationTargetException ex)
        {
            if (!(ex.getCause() instanceof RuntimeException))
            {
                throw ex;
            }
            AeronPart.REMOVE_IMAGE.of(image);
            revoke(context, false, image.correlationId());
            errors.onError(new IllegalStateException(
                "ended a stream with invalid frames from " + AeronPart.IMAGE_SOURCE.of(image), ex.getCause()));
            return true;
        }
    }
}
