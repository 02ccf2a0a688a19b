import io.aeron.Aeron;
import io.aeron.RethrowingErrorHandler;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.ukehi.bridge.ServiceBridge;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeCounters;
import io.ukehi.node.UkehiNode;
import io.ukehi.sim.SimApplication;
import io.ukehi.sim.Simulate;
import io.ukehi.statemachine.StateMachine;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Hashing;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Aeron's own services, unchanged: auction (its tutorial), and tracking, checksum and test (its system tests).
 * <pre>
 *   member SERVICE            runs a member, and prints the service's state whenever it has changed
 *   client SERVICE ENDPOINT   sends until the file "enough" exists, and prints the state that all members must have
 *   simulate SERVICE SEEDS
 * </pre>
 */
public final class AeronServices
{
    private static final PrintStream OUT = System.out;

    private static ClusteredService make(final String name)
    {
        final String tests = "io.aeron.test.cluster.TestNode$";
        try
        {
            return (ClusteredService)switch (name)
            {
                case "auction" -> Class.forName("io.aeron.samples.cluster.tutorial.BasicAuctionClusteredService")
                    .getConstructor().newInstance();
                case "tracking" ->
                    Class.forName(tests + "MessageTrackingService").getConstructors()[0].newInstance(1, 0);
                case "checksum" -> Class.forName(tests + "ChecksumService").getConstructor().newInstance();
                default -> Class.forName(tests + "TestService").getConstructor().newInstance();
            };
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new IllegalStateException("AERON_CLASSES lacks the service " + name, ex);
        }
    }

    private static Object ask(final Object service, final String method) throws ReflectiveOperationException
    {
        return service.getClass().getMethod(method).invoke(service);
    }

    private static String stateOf(final String name, final Object service) throws ReflectiveOperationException
    {
        return switch (name)
        {
            case "auction" -> service.toString();
            case "tracking" -> counted(ask(service, "clientMessages"), 0, 1) + " messages, " +
                counted(ask(service, "serviceMessages"), 1_000_001, 1) + " of the service, " +
                counted(ask(service, "timers"), -1_000_001, -1) + " timers";
            case "checksum" -> "checksum " + ask(service, "checksum");
            default -> ask(service, "messageCount") + " messages";
        };
    }

    /** The length of a list, if it has each number once and in order. */
    private static String counted(final Object numbers, final long first, final int step)
    {
        final List<?> list = (List<?>)numbers;
        return IntStream.range(0, list.size()).allMatch(i -> ((Number)list.get(i)).longValue() == first + step * i) ?
            Integer.toString(list.size()) : "unordered";
    }

    /**
     * Each message begins with its number. The checksum service gets only messages that are longer than the MTU. It
     * reads the buffer's array, and as in Aeron Cluster only a message of several frames has one.
     */
    private static int encode(
        final String name, final int number, final RandomGenerator random, final MutableDirectBuffer out, final int at)
    {
        final byte[] bytes = new byte[
            "checksum".equals(name) ? random.nextInt(Configuration.mtuLength(), out.capacity() - at - 4) : 20];
        random.nextBytes(bytes);
        new UnsafeBuffer(bytes).putInt(0, number);
        final CRC32 crc = new CRC32();
        crc.update(bytes);
        out.putBytes(at, bytes);
        out.putInt(at + bytes.length, (int)crc.getValue());
        return bytes.length + Integer.BYTES;
    }

    private static void member(final String name) throws InterruptedException
    {
        final AtomicReference<ClusteredService> service = new AtomicReference<>();
        final NodeContext context = new NodeContext().snapshotEntries(200).snapshotTailEntries(0);
        try (UkehiNode node = UkehiNode.launch(context.stateMachine(
            new ServiceBridge(context.memberId(), () -> service.updateAndGet(before -> make(name))).keepSessions()
                .replaceServiceInProcess())))
        {
            String told = "";
            boolean wasLeader = false;
            boolean isReady = false;
            for (; !node.isStopped(); Thread.sleep(100))
            {
                if (!isReady && node.leaderId() > 0 && null != service.get())
                {
                    isReady = true;
                    OUT.println("ready with the snapshot at " + node.counter(NodeCounters.Kind.SNAPSHOT_INDEX));
                }
                if (wasLeader != node.isLeader())
                {
                    wasLeader = !wasLeader;
                    OUT.println(wasLeader ? "role leader" : "role follower");
                }
                try
                {
                    final String state = Files.exists(Path.of("enough")) ? stateOf(name, service.get()) : "";
                    if (!state.equals(told))
                    {
                        OUT.println("state " + state);
                        told = state;
                    }
                }
                catch (final ReflectiveOperationException | RuntimeException ignore)
                {
                    // This thread reads without a lock, so it looks again.
                }
            }
        }
    }

    private static void client(final String name, final String endpoint)
    {
        final int[] answerCount = {0};
        try (MediaDriver driver = MediaDriver.launchEmbedded(
            new MediaDriver.Context().threadingMode(ThreadingMode.SHARED).dirDeleteOnShutdown(true));
            AeronCluster cluster = AeronCluster.connect(new AeronCluster.Context()
                .aeronDirectoryName(driver.aeronDirectoryName()).messageTimeoutNs(30_000_000_000L)
                .ingressChannel("aeron:udp").ingressEndpoints("0=" + endpoint)
                .egressChannel("aeron:udp?endpoint=localhost:0")
                .egressListener((session, time, buffer, offset, length, header) ->
                    answerCount[0] += buffer.getInt(offset) == answerCount[0] ? 1 : 1_000_000_000)))
        {
            final UnsafeBuffer message = new UnsafeBuffer(new byte[4000]);
            final Random random = new Random(1);
            long checksum = 0;
            int count = 0;
            long answerMs = System.currentTimeMillis();
            long silenceMs = 0;
            for (; !Files.exists(Path.of("enough")) && !cluster.isClosed(); LockSupport.parkNanos(1_000_000))
            {
                final int length = encode(name, count, random, message, 0);
                if (cluster.offer(message, 0, length) > 0)
                {
                    count++;
                    checksum = Hashing.hash(checksum ^ message.getInt(length - Integer.BYTES));
                }
                if (cluster.pollEgress() > 0)
                {
                    silenceMs = Math.max(silenceMs, System.currentTimeMillis() - answerMs);
                    answerMs = System.currentTimeMillis();
                }
            }
            final int wanted = "checksum".equals(name) ? 0 : count;
            for (int i = 0; i < 10_000 && (i < 1000 || answerCount[0] != wanted); i++)
            {
                cluster.pollEgress();
                LockSupport.parkNanos(1_000_000);
            }
            OUT.println((answerCount[0] == wanted ? "sent " : "WRONG: sent ") + count + ", answered " + answerCount[0] +
                (0 == wanted ? ", as the service never answers" : ", longest silence " + silenceMs + " ms"));
            OUT.println("state " + switch (name)
            {
                case "tracking" -> count + " messages, " + 3 * count + " of the service, " + 2 * count + " timers";
                case "checksum" -> "checksum " + checksum;
                default -> count + " messages";
            });
        }
    }

    private static void simulate(final String name, final int seeds)
    {
        // A simulated command is shorter than the default MTU, and the checksum service needs longer messages.
        System.setProperty(Configuration.MTU_LENGTH_PROP_NAME, Integer.toString(SimApplication.MAX_LENGTH / 2));
        final AtomicReference<Throwable> clientError = new AtomicReference<>();
        // The test kit does not stop all of its bridges, so Aeron clients of their own would outlive the driver.
        try (MediaDriver driver = MediaDriver.launchEmbedded(
            new MediaDriver.Context().threadingMode(ThreadingMode.SHARED).dirDeleteOnShutdown(true));
            Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName())
                .errorHandler(error -> clientError.compareAndSet(null, error))
                .subscriberErrorHandler(RethrowingErrorHandler.INSTANCE)))
        {
            Simulate.check(new SimApplication()
            {
                @Override
                public StateMachine newStateMachine()
                {
                    return new ServiceBridge(1, () -> make(name), new ClusteredServiceContainer.Context()
                        .aeron(aeron).snapshotChannel("aeron:ipc?term-length=1m")
                        .errorHandler(error ->
                        {
                            throw new AssertionError(error);
                        })).compareMessages();
                }

                @Override
                public int encodeCommand(final RandomGenerator random, final MutableDirectBuffer out, final int at)
                {
                    return encode(name, random.nextInt(), random, new UnsafeBuffer(out, at, MAX_LENGTH), 0);
                }
            }, 1, seeds, 10_000);
        }
        if (null != clientError.get())
        {
            throw new AssertionError(clientError.get());
        }
    }

    public static void main(final String[] args) throws InterruptedException
    {
        // The auction prints each bid.
        System.setOut(new PrintStream(OutputStream.nullOutputStream()));
        switch (args[0])
        {
            case "member" -> member(args[1]);
            case "client" -> client(args[1], args[2]);
            default -> simulate(args[1], Integer.parseInt(args[2]));
        }
    }
}
