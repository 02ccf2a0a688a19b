package io.ukehi.benchmarks.cluster;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.ukehi.internal.os.OwnDirectory;
import io.ukehi.internal.settings.SettingList;
import io.ukehi.node.DriverSockets;
import io.ukehi.node.InvokedDriver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * Media drivers with the same settings for every system. Each system launches its own drivers, so lengths are set as
 * Aeron's system properties. Datagrams have 8 KiB, and windows and socket buffers 2 MiB, which were the best values
 * found for Aeron Cluster on loopback. The pages of term buffers are touched before anything is sent.
 */
public final class Drivers
{
    /** The property that leaves Aeron's lengths at their defaults. */
    static final String DEFAULTS = SettingList.BENCH_DEFAULTS_PROP_NAME;

    private static final String UDP_MTU = "aeron.mtu.length";

    /** Names and values. */
    static final String[][] PROPERTIES = {
        {UDP_MTU, "8k"},
        {"aeron.ipc.mtu.length", "8k"},
        {"aeron.socket.so_sndbuf", "2m"},
        {"aeron.socket.so_rcvbuf", "2m"},
        {"aeron.rcv.initial.window.length", "2m"},
        {"aeron.term.buffer.sparse.file", "false"},
        {"aeron.pre.touch.mapped.memory", "true"},
    };

    /** Null until a driver needs it. */
    private static Path parent;

    private Drivers()
    {
    }

    /**
     * The beginning of the names of this run's directories in shared memory. Aeron's drivers and archives delete theirs
     * and follow links meanwhile, so they lie in a directory that no other user can enter.
     */
    static synchronized String directory()
    {
        if (null == parent)
        {
            final Path made = Path.of(CommonContext.AERON_DIR_PROP_DEFAULT)
                .resolveSibling("ukehi-bench-" + ProcessHandle.current().pid());
            try
            {
                OwnDirectory.adopt(made);
            }
            catch (final IOException ex)
            {
                throw new UncheckedIOException(ex);
            }
            Runtime.getRuntime().addShutdownHook(new Thread(() -> OwnDirectory.delete(made)));
            parent = made;
        }
        return parent.resolve("driver").toString();
    }

    /** A driver with Aeron's defaults, which its owner's thread runs. A process can have one at a time. */
    public static MediaDriver launchInvoked()
    {
        return MediaDriver.launch(new MediaDriver.Context()
            .aeronDirectoryName(directory()).threadingMode(ThreadingMode.INVOKER).dirDeleteOnShutdown(true));
    }

    /**
     * Call this before Aeron is first used. It keeps what the user has set. With {@value #DEFAULTS} it sets nothing.
     *
     * @param isLoopback false between hosts, where a network would split long datagrams into fragments.
     */
    static void setProperties(final boolean isLoopback)
    {
        if (Boolean.getBoolean(DEFAULTS))
        {
            return;
        }
        for (final String[] property : PROPERTIES)
        {
            if (null == System.getProperty(property[0]) && (isLoopback || !UDP_MTU.equals(property[0])))
            {
                System.setProperty(property[0], property[1]);
            }
        }
    }

    static MediaDriver.Context context(final ClusterSettings settings, final int memberId, final ThreadingMode mode)
    {
        return context(settings, memberId, mode, new DriverSockets());
    }

    /** Reading sockets sparingly makes Aeron Cluster neither faster nor slower, so all systems do it. */
    static MediaDriver.Context context(
        final ClusterSettings settings, final int memberId, final ThreadingMode mode, final DriverSockets sockets)
    {
        return sockets.applyTo(new MediaDriver.Context())
            .aeronDirectoryName(settings.driverDirectory(memberId))
            .threadingMode(ThreadingMode.INVOKER == mode ?
                mode : ThreadingMode.valueOf(System.getProperty(Configuration.THREADING_MODE_PROP_NAME, mode.name())))
            .sharedIdleStrategy(idle(Configuration.SHARED_IDLE_STRATEGY_PROP_NAME, settings))
            .sharedNetworkIdleStrategy(idle(Configuration.SHARED_NETWORK_IDLE_STRATEGY_PROP_NAME, settings))
            .senderIdleStrategy(idle(Configuration.SENDER_IDLE_STRATEGY_PROP_NAME, settings))
            .receiverIdleStrategy(idle(Configuration.RECEIVER_IDLE_STRATEGY_PROP_NAME, settings))
            .conductorIdleStrategy(idle(Configuration.CONDUCTOR_IDLE_STRATEGY_PROP_NAME, settings))
            .asyncExecutorIdleStrategy(new BackoffIdleStrategy(1, 1, 1_000_000, 10_000_000))
            .dirDeleteOnStart(true)
            .dirDeleteOnShutdown(true)
            .spiesSimulateConnection(true);
    }

    /** The strategy that one of Aeron's properties names, or else that of the settings. */
    static IdleStrategy idle(final String property, final ClusterSettings settings)
    {
        final String name = System.getProperty(property);
        return null == name ? settings.newIdleStrategy() : Configuration.agentIdleStrategy(name, null);
    }

    /** An Aeron client, with its own driver if necessary. The thread that uses the client may also invoke it. */
    static final class Connection implements AutoCloseable
    {
        private final MediaDriver driver;
        private final Aeron aeron;
        private final InvokedDriver invokedDriver;
        private final AgentInvoker clientInvoker;

        /**
         * @param memberId  whose driver it is; 0 is the client.
         * @param isInvoked whether the driver, if it is this one's own, and Aeron's conductor have no threads.
         */
        Connection(final ClusterSettings settings, final int memberId, final boolean isInvoked)
        {
            final DriverSockets sockets = new DriverSockets();
            driver = ClusterSettings.Layout.ONE == settings.layout() ? null : MediaDriver.launch(
                context(settings, memberId, isInvoked ? ThreadingMode.INVOKER : ThreadingMode.SHARED, sockets));
            final AgentInvoker driverInvoker = null == driver ? null : driver.sharedAgentInvoker();
            invokedDriver = null == driverInvoker ? null : new InvokedDriver(driverInvoker, sockets);
            aeron = Aeron.connect(new Aeron.Context()
                .aeronDirectoryName(settings.driverDirectory(memberId))
                .driverAgentInvoker(driverInvoker)
                .useConductorAgentInvoker(isInvoked));
            clientInvoker = aeron.conductorAgentInvoker();
        }

        Aeron aeron()
        {
            return aeron;
        }

        /** Runs what has no thread of its own. */
        int invoke()
        {
            return (null == invokedDriver ? 0 : invokedDriver.invoke()) +
                (null == clientInvoker ? 0 : clientInvoker.invoke());
        }

        @Override
        public void close()
        {
            CloseHelper.quietCloseAll(aeron, driver);
        }
    }
}
