package io.ukehi.node;

import io.ukehi.internal.aeron.NetworkException;
import io.ukehi.internal.aeron.encryption.DriverSecurity;
import io.ukehi.internal.aeron.member.SharedDriver;
import io.ukehi.internal.http.HttpEndpoint;
import io.ukehi.internal.http.ServedGroups;
import io.ukehi.internal.http.ServedMember;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.node.SideTask;
import io.ukehi.internal.node.assembly.NodeParts;
import io.ukehi.internal.node.assembly.ServedNode;
import io.ukehi.internal.node.monitoring.NodeEvents;
import io.ukehi.internal.node.resources.NestedDirectory;
import io.ukehi.internal.node.resources.NodeSecurity;
import io.ukehi.internal.os.FileErrors;
import io.ukehi.internal.report.ErrorLog;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.log.StorageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.LangUtil;
import org.agrona.Strings;
import org.agrona.concurrent.SystemNanoClock;

/**
 * A member with several groups. Each group is a cluster of its own, with its own log, state machine and thread, so the
 * groups use several CPUs. They share the member's two ports and one media driver.
 * <pre>{@code
 * try (UkehiGroups groups = UkehiGroups.launch(id -> new NodeContext()
 *     .groups(4)
 *     .memberId(1)
 *     .members("1=host1:9001:9101,2=host2:9001:9101,3=host3:9001:9101")
 *     .stateMachine(new MyStateMachine())))
 * }</pre>
 * {@link io.ukehi.partition.GroupClients} finds the group of a key. All members have the same number of groups, which
 * is fixed when a data directory is first used. With one group this is the same as {@link UkehiNode}.
 * <p>
 * Each group elects its own leader. Group 0 prefers the first voter, group 1 the second, and so on in a circle,
 * so that each machine leads its share; {@code ukehi.leader.priority} takes precedence.
 * <p>
 * If a group fails, the others go on. The program learns of it as with one node: from its error handler, from
 * {@link #failure()}, and from the member's health over HTTP. Any thread may call all methods.
 * <p>
 * The groups keep their data in the subdirectories {@code group-0}, {@code group-1} and so on of the data directory.
 * A member refuses to start if one is missing. A client that connects by IPC keeps the threads of all groups awake, so
 * use UDP unless they are busy anyway.
 */
public final class UkehiGroups implements AutoCloseable
{
    private final UkehiNode[] nodes;
    private final NodeParts[] parts;
    private final NodeEvents[] events;
    /** What the groups share reports its errors in the same way as the first group. */
    private ErrorLog errors;
    /** The lock on the directory that contains the groups' directories; null with one group. */
    private FileStorage storage;
    private SharedDriver driver;
    private DriverSecurity security;
    private HttpEndpoint http;

    private UkehiGroups(final NodeContext[] contexts)
    {
        nodes = new UkehiNode[contexts.length];
        parts = new NodeParts[contexts.length];
        events = new NodeEvents[contexts.length];
    }

    /**
     * Launches all groups of this member at the same time. Like {@link UkehiNode#launch}, it returns before the groups
     * have replayed their logs or found their leaders.
     *
     * @param contextOf returns the settings for a group's id, which is at least 0 and less than
     *                  {@link NodeContext#groups()}. Only the state machine, the listeners and settings that concern a
     *                  single group may differ between groups. This method sets the group's id, and gives the group the
     *                  directory {@code group-ID} within the data directory.
     * @return the running groups, which the caller must close.
     * @throws ConfigurationException        if settings are wrong. It names all of them.
     * @throws io.ukehi.log.StorageException as with {@link UkehiNode#launch}, and if the data directory has another
     *                                       number of groups, or lacks the directory of one.
     * @throws LaunchException               if a port is in use or the media driver cannot be reached.
     */
    public static UkehiGroups launch(final IntFunction<NodeContext> contextOf)
    {
        final NodeContext first = contextOf.apply(0);
        // A wrong number is reported with the other wrong settings.
        final NodeContext[] contexts = new NodeContext[Math.clamp(first.groups(), 1, NodeContext.MAX_GROUPS)];
        contexts[0] = first;
        for (int id = 1; id < contexts.length; id++)
        {
            contexts[id] = contextOf.apply(id);
        }
        final UkehiGroups groups = new UkehiGroups(contexts);
        if (1 == contexts.length)
        {
            groups.nodes[0] = UkehiNode.launch(first);
            return groups;
        }
        for (int id = 0; id < contexts.length; id++)
        {
            contexts[id].parts.reservedDisk = first.parts.reservedDisk;
            if (Strings.isEmpty(contexts[id].securityDirectoryName()))
            {
                contexts[id].securityDirectoryName(first.securityDirectoryName());
            }
            contexts[id].groups(contexts.length).groupId(id).conclude();
        }
        checkProtection(contexts);
        try
        {
            groups.open(contexts);
        }
        catch (final NetworkException ex)
        {
            groups.release();
            throw new LaunchException(ex);
        }
        catch (final Throwable thrown)
        {
            groups.release();
            throw thrown;
        }
        return groups;
    }

    /** The groups share the ports of the first one. A later group must not seem protected when it is not. */
    private static void checkProtection(final NodeContext[] contexts)
    {
        final List<String> problems = new ArrayList<>();
        checkShared(contexts, NodeContext.SECURITY_DIR_PROP_NAME, each -> each.parts.isSecured(), problems);
        checkShared(contexts, NodeContext.HTTP_TOKEN_PROP_NAME, each -> !Strings.isEmpty(each.httpToken()), problems);
        if (!problems.isEmpty())
        {
            throw new ConfigurationException(problems);
        }
    }

    private static void checkShared(
        final NodeContext[] contexts,
        final String name,
        final Predicate<NodeContext> isSet,
        final List<String> problems)
    {
        if (!isSet.test(contexts[0]))
        {
            Stream.of(contexts).filter(isSet).findFirst()
                .ifPresent(context -> problems.add(name + " is set for group " + context.groupId() + ", but not " +
                "for group 0, whose setting counts for all groups: set it for each group"));
        }
    }

    private void open(final NodeContext[] contexts)
    {
        final NodeContext first = contexts[0];
        for (int id = 0; id < contexts.length; id++)
        {
            events[id] = new NodeEvents(contexts[id], SystemNanoClock.INSTANCE);
            events[id].start();
        }
        errors = events[0].errors;
        final Path directory = Path.of(first.dataDirectoryName()).toAbsolutePath().getParent();
        NestedDirectory.check(directory, IdentityFile.ofGroups(contexts.length), first, events[0]);
        storage = FileStorage.open(directory);
        final boolean isNew = IdentityFile.isNew(storage);
        if (isNew)
        {
            // Before the identity, so that after a crash a missing directory is always one that was lost.
            Stream.of(contexts).forEach(context -> FileStorage.open(Path.of(context.dataDirectoryName())).close());
        }
        IdentityFile.claim(storage, first.clusterId(), IdentityFile.ofGroups(contexts.length), first.memberId(),
            ThreadLocalRandom.current().nextLong() | 1);
        if (!isNew)
        {
            Stream.of(contexts).forEach(this::checkDirectory);
        }
        // Each budget goes by the shared memory that is free before the driver takes any.
        Stream.of(contexts).forEach(context -> context.parts.budget());
        if (DriverMode.EXTERNAL != first.driverMode())
        {
            security = NodeSecurity.open(first, errors);
            driver = new SharedDriver(
                first.parts.driverSettings(), contexts.length, first.parts.peersContext().lengthPerPeer(),
                first.parts.layout().isWaiting(), security, first.parts.budget().newClientStreams(errors), errors,
                SystemNanoClock.INSTANCE);
        }
        final List<ServedMember> served = new ArrayList<>();
        for (int id = 0; id < contexts.length; id++)
        {
            parts[id] = new NodeParts(contexts[id], driver, events[id]);
            served.add(parts[id].served());
        }
        http = ServedNode.open(first, new ServedGroups(served), security, errors);
        atOnce(id -> nodes[id] = new UkehiNode(contexts[id], parts[id].launch()));
    }

    /** A group without its data would start empty, while the other groups would make the member look complete. */
    private void checkDirectory(final NodeContext context)
    {
        final Path directory = Path.of(context.dataDirectoryName());
        if (Files.notExists(directory))
        {
            throw new StorageException(FileErrors.unlessBrokenLink(directory,
                "the directory of group " + context.groupId() + " is missing: " + directory +
                ". Put it back. If it is lost, create it empty: the group then begins like a member with a new disk"));
        }
        if (Files.notExists(directory.resolve(IdentityFile.FILE_NAME)))
        {
            events[context.groupId()].warn(new StorageException("the directory " + directory + " has no data, " +
                "although this member has run before: the group begins like a member with a new disk"));
        }
    }

    /**
     * Does something for each group, all at the same time, since logs are long and leaders take a while to hand over.
     */
    private void atOnce(final IntConsumer task)
    {
        final CompletableFuture<?>[] ends = new CompletableFuture<?>[nodes.length];
        Arrays.setAll(ends, id -> SideTask.run("ukehi-group-" + id, errors, () -> task.accept(id)));
        try
        {
            CompletableFuture.allOf(ends).join();
        }
        catch (final CompletionException ex)
        {
            LangUtil.rethrowUnchecked(ex.getCause());
        }
    }

    /** Number of groups. */
    public int count()
    {
        return nodes.length;
    }

    /**
     * The node of a group.
     *
     * @param id the group's id: at least 0, and less than {@link #count()}.
     */
    public UkehiNode group(final int id)
    {
        return nodes[id];
    }

    /** The error that stopped a group; null while all groups run, and after they were closed cleanly. */
    public Throwable failure()
    {
        for (final UkehiNode node : nodes)
        {
            if (null != node.failure())
            {
                return node.failure();
            }
        }
        return null;
    }

    /**
     * Closes all groups at the same time, each as {@link UkehiNode#close()} does. Idempotent.
     *
     * @throws IllegalStateException as {@link UkehiNode#close()} does. The other groups are then closed all the same.
     */
    @Override
    public void close()
    {
        if (1 == nodes.length)
        {
            nodes[0].close();
            return;
        }
        for (final NodeParts part : parts)
        {
            if (part.callbackThreads().contains(Thread.currentThread()))
            {
                // This throws, because a callback cannot wait for its own node to close.
                part.close();
            }
        }
        // Other threads close the groups, and they cannot tell who waits for them.
        final boolean isForListener = Stream.of(events).anyMatch(NodeEvents::isListenerThread);
        atOnce(id -> parts[id].close(isForListener));
        releaseShared();
    }

    /** Closes what is open after an error at the start. */
    private void release()
    {
        CloseHelper.closeAll(errors, parts);
        releaseShared();
        Stream.of(events).filter(Objects::nonNull).forEach(ofGroup -> ofGroup.close(false));
    }

    private synchronized void releaseShared()
    {
        CloseHelper.closeAll(errors, http, driver, security, storage);
        security = null;
        http = null;
        driver = null;
        storage = null;
    }
}
