package io.ukehi.internal.aeron.version;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;

/**
 * Each field and method of Aeron that Ukehi reaches by reflection, because it is not public or differs
 * between the supported versions. The compiler checks none of them, so {@code AeronPartTest} does.
 */
public enum AeronPart
{
    SEND("driver.NetworkPublication#send/1", Use.SEND_ALONE),

    LIMIT("driver.NetworkPublication#updatePublisherPositionAndLimit/0", Use.SKIP_IDLE),
    IPC_LIMIT("driver.IpcPublication#updatePublisherPositionAndLimit/0", Use.SKIP_IDLE),
    IPC_PUBLICATIONS("driver.DriverConductor#ipcPublications", Use.SKIP_IDLE),
    SEND_STATUS("driver.PublicationImage#sendPendingStatusMessage/1", Use.SKIP_IDLE),
    ASK_FOR_LOSS("driver.PublicationImage#processPendingLoss/0", Use.SKIP_IDLE),

    DATA_POLLER("driver.MediaDriver$Context#dataTransportPoller/0", Use.ITERATE),
    DATA_SOCKETS("driver.media.DataTransportPoller#channelAndTransports", Use.ITERATE),
    CONTROL_POLLER("driver.MediaDriver$Context#controlTransportPoller/0", Use.ITERATE),
    CONTROL_SOCKETS("driver.media.ControlTransportPoller#transports", Use.ITERATE),

    IMAGES("driver.DriverConductor#publicationImages", Use.END_STREAM),
    SCAN_IMAGE("driver.PublicationImage#trackRebuild/1", Use.END_STREAM),
    REMOVE_IMAGE("driver.PublicationImage#removeFromDispatcher/0", Use.END_STREAM),
    IMAGE_SOURCE("driver.PublicationImage#sourceIdentity", Use.END_STREAM),

    LOG_FACTORY("driver.MediaDriver$Context#logFactory/1", Use.SHARE_FILES),

    EXECUTOR_THREADS("driver.MediaDriver$Context#asyncExecutorThreadFactory/1", Use.EXECUTOR),
    EXECUTOR_IDLE("driver.MediaDriver$Context#asyncExecutorIdleStrategy/1", Use.EXECUTOR),

    RESOURCE_THREADS("driver.MediaDriver$Context#nativeResourceAgentThreadFactory/1", Use.RESOURCES),
    RESOURCE_QUEUE("driver.MediaDriver$Context#nativeResourceAgentCommandQueue/1", Use.RESOURCES),

    SENDER_QUEUE("driver.MediaDriver$Context#senderCommandQueue/1", Use.QUEUES),
    RECEIVER_QUEUE("driver.MediaDriver$Context#receiverCommandQueue/1", Use.QUEUES),
    CONDUCTOR_QUEUE("driver.MediaDriver$Context#driverCommandQueue/1", Use.QUEUES),

    VALIDATOR("cluster.service.ClusteredServiceContainer$Context#appVersionValidator/0", Use.VALIDATE),
    SET_VALIDATOR("cluster.service.ClusteredServiceContainer$Context#appVersionValidator/1", Use.VALIDATE),
    DEFAULT_VALIDATOR("cluster.AppVersionValidator#SEMANTIC_VERSIONING_VALIDATOR", Use.VALIDATE);

    /** What stops working without a part. */
    public enum Use
    {
        SEND_ALONE("to send long messages faster"),
        SKIP_IDLE("to spend no time on idle streams"),
        ITERATE("to poll its sockets without garbage"),
        END_STREAM("to end a stream with invalid frames"),
        SHARE_FILES("to give a group of users the files of new streams"),
        EXECUTOR("to let the driver's executor sleep, and to notice its end"),
        RESOURCES("to let the driver's second thread sleep"),
        QUEUES("to count streams that are being opened, and to close many at once"),
        VALIDATE("to compare the version of a service with that of its snapshot");

        private final String text;

        Use(final String text)
        {
            this.text = text;
        }

        /** Whether the Aeron of this process has all parts for it. */
        public boolean isPossible()
        {
            return missing().isEmpty();
        }

        /** @throws IllegalStateException if it is not possible. */
        public void require()
        {
            if (!isPossible())
            {
                throw AeronVersions.unfit(missing().getFirst().toString(), null);
            }
        }

        List<AeronPart> missing()
        {
            return Stream.of(AeronPart.values())
                .filter(part -> this == part.use && part.isUsed() && !part.isPresent()).toList();
        }
    }

    /** Class and member. A method has the number of its parameters after a slash. */
    private final String place;
    private final Use use;

    AeronPart(final String place, final Use use)
    {
        this.place = place;
        this.use = use;
    }

    /** Whether Ukehi uses the part with the Aeron of this process. */
    boolean isUsed()
    {
        return switch (use)
        {
            case EXECUTOR -> AeronInternals.hasExecutor();
            case RESOURCES, QUEUES -> !AeronInternals.hasExecutor();
            default -> true;
        };
    }

    boolean isPresent()
    {
        try
        {
            find();
            return true;
        }
        catch (final ReflectiveOperationException | LinkageError ignore)
        {
            return false;
        }
    }

    /** The name of the field or method. */
    public String memberName()
    {
        return place.substring(place.indexOf('#') + 1, place.contains("/") ? place.indexOf('/') : place.length());
    }

    /** Reads the field, or calls the method. */
    public Object of(final Object holder, final Object... arguments) throws ReflectiveOperationException
    {
        final AccessibleObject member = find();
        return member instanceof final Field field ? field.get(holder) : ((Method)member).invoke(holder, arguments);
    }

    AccessibleObject find() throws ReflectiveOperationException
    {
        final String owner = place.substring(0, place.indexOf('#'));
        // A build that moves Aeron into another package rewrites its name here too.
        final Class<?> type = Class.forName("io.aeron.".concat(owner), false, AeronPart.class.getClassLoader());
        final AccessibleObject member = place.contains("/") ? method(type) : type.getDeclaredField(memberName());
        if (!member.trySetAccessible())
        {
            throw new IllegalAccessException(place + " is not open to Ukehi");
        }
        return member;
    }

    private Method method(final Class<?> type) throws NoSuchMethodException
    {
        final String name = memberName();
        final int count = Integer.parseInt(place.substring(place.indexOf('/') + 1));
        for (final Method method : type.getDeclaredMethods())
        {
            if (method.getName().equals(name) && method.getParameterCount() == count)
            {
                return method;
            }
        }
        throw new NoSuchMethodException(place);
    }

    @Override
    public String toString()
    {
        return place + ", which it uses " + use.text;
    }
}
