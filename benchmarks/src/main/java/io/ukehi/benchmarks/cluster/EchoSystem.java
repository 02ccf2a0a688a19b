package io.ukehi.benchmarks.cluster;

import io.ukehi.internal.cli.load.EchoClient;
import io.ukehi.internal.os.Jvm;
import io.ukehi.log.Durability;

import java.io.IOException;

/**
 * A replicated echo service: members, each in this process or one of its own, and a client. Every system is asked to
 * do the same: take a command over UDP on loopback, have it in the log of a majority, as durable as told, apply it, and
 * send it back.
 */
interface EchoSystem
{
    /** The system's name in tables. */
    String title();

    /** How many members the system runs if this many are asked for. */
    default int memberCount(final ClusterSettings settings)
    {
        return settings.nodes();
    }

    /** Whether it talks over Aeron, so that there is a media driver at all. */
    default boolean isOverAeron()
    {
        return true;
    }

    /** Whether each member gets a process of its own, also without {@code --processes}. */
    default boolean needsProcesses()
    {
        return false;
    }

    /** Whether members cannot be in processes of their own, since the client is handed one of them. */
    default boolean isInProcessOnly()
    {
        return false;
    }

    /** Whether {@link #connect} launches member 1, as a part of the client's program. */
    default boolean embedsFirstMember()
    {
        return false;
    }

    /** Whether commands take the way that is to be measured only while member 1 leads. */
    default boolean needsFirstAsLeader()
    {
        return embedsFirstMember();
    }

    /** Between two loads, frees the disk space of a system that never deletes its log. */
    default void deleteOldLog(final ClusterSettings settings) throws IOException
    {
    }

    /** Whether it marks the stages of its commands. It can only do so if its members are in this process. */
    default boolean hasStages()
    {
        return false;
    }

    /** Whether its members can use a {@link DiskModel}. */
    default boolean takesDiskModel()
    {
        return false;
    }

    /** The least latency of a command: a round trip to the leader, one to a follower, and the follower's fsync. */
    default double floorUs(final ClusterSettings settings, final Floor floor)
    {
        return floor.roundTripUs() * ((isInProcessOnly() ? 0 : 1) + (memberCount(settings) > 1 ? 1 : 0)) +
            (Durability.ASYNC == settings.durability() ? 0 : floor.fsyncUs());
    }

    /** Who runs its members, where they are in this process. */
    default Threading threading()
    {
        return Threading.NODE_THREAD;
    }

    /** Whether the client's thread runs everything, the driver too, if there is one for all. */
    default boolean isOneThread()
    {
        return Threading.ONE_THREAD == threading();
    }

    /**
     * Starts a member.
     *
     * @param memberId 1 or more.
     * @return what closes it.
     */
    Member launchMember(ClusterSettings settings, int memberId) throws Exception;

    /** A member in a process of its own, with the JVM flags of this one. */
    default ProcessBuilder memberProcess(final ClusterSettings settings, final int memberId) throws IOException
    {
        // The heap is for a whole cluster. A member touches only what it needs of it.
        final ProcessBuilder builder =
            Jvm.likeThis().flags("-XX:-AlwaysPreTouch").program(MemberMain.class, title(), memberId);
        builder.command().addAll(settings.toArguments());
        // It gets the settings of this process, as a member in this process does.
        builder.environment().putAll(System.getenv());
        return builder;
    }

    /** Opens a client; it may have to be polled for a while until it knows a leader. */
    EchoClient connect(ClusterSettings settings) throws Exception;

    /** Opens many clients in this process, each with its own session and streams. */
    default EchoClient connectMany(final ClusterSettings settings, final int count)
    {
        throw new IllegalArgumentException(title() + " has only one client");
    }

    /** A running member. */
    interface Member extends AutoCloseable
    {
        /** Runs the member, where it has no thread of its own. */
        default int invoke()
        {
            return 0;
        }

        @Override
        void close();
    }
}
