import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.security.Authority;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeCounters.Kind;
import io.ukehi.node.UkehiNode;
import io.ukehi.statemachine.ClientIdentity;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.table.BufferTable;
import io.ukehi.table.RefusedException;
import io.ukehi.table.TableMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Brings three members into degraded states, and saves their metrics before and in each. Arguments: a port, and the
 * states. It changes the firewall, so alerts.sh runs it in a network of its own.
 */
class Degraded
{
    private static final int THROWING_LENGTH = 13;
    private static final int FATAL_LENGTH = 14;

    private final int port;
    private final Path directory;
    private final UkehiNode[] nodes = new UkehiNode[4];
    private final Rows[] machines = new Rows[4];
    private BiConsumer<Integer, NodeContext> settings = (id, context) -> {};

    /** Keeps each command as a row. */
    static final class Rows extends TableMachine
    {
        private final BufferTable rows = table(1);
        private final UnsafeBuffer key = new UnsafeBuffer(new byte[Long.BYTES]);
        volatile long shift;
        volatile long delayNs;
        volatile boolean isFragile;

        Rows()
        {
            super(16 << 20);
        }

        @Override
        protected void apply(
            final CommandHeader header, final DirectBuffer buffer, final int at, final int length, final Reply reply)
        {
            if (THROWING_LENGTH == length)
            {
                throw new IllegalStateException("a trial");
            }
            if (FATAL_LENGTH == length && isFragile)
            {
                throw new AssertionError("a trial");
            }
            LockSupport.parkNanos(delayNs);
            key.putLong(0, header.index() + shift);
            rows.put(key, 0, Long.BYTES, buffer, at, length);
        }

        @Override
        protected void onRefused(
            final RefusedException refusal,
            final CommandHeader header,
            final DirectBuffer buffer,
            final int at,
            final int length,
            final Reply reply)
        {
        }

        @Override
        protected boolean failsAlone()
        {
            return true;
        }
    }

    Degraded(final int port, final Path directory) throws IOException
    {
        this.port = port;
        this.directory = Files.createDirectories(directory);
    }

    public static void main(final String[] args) throws Exception
    {
        for (int i = 1; i < args.length; i++)
        {
            final Degraded cluster = new Degraded(Integer.parseInt(args[0]), Path.of(args[i]));
            try
            {
                cluster.prepare(args[i]);
                Stream.of(1, 2, 3).forEach(cluster::start);
                cluster.await(() -> 3 == cluster.nodes[1].counter(Kind.UP_TO_DATE_VOTERS));
                cluster.write(3, 100);
                cluster.save("before");
                cluster.degrade(args[i]);
                cluster.save("after");
            }
            catch (final RuntimeException ex)
            {
                System.out.println("Exception in " + args[i] + ": " + ex);
            }
            CloseHelper.quietCloseAll(cluster.nodes);
            firewall("table inet wall {}; delete table inet wall");
        }
    }

    private void prepare(final String state) throws Exception
    {
        if ("expired".equals(state))
        {
            final Authority authority = new Authority(directory.resolve("ca"));
            for (int id = 1; id <= 3; id++)
            {
                authority.issue(directory.resolve("pki" + id), new ClientIdentity("m" + id, ClientIdentity.Role.MEMBER),
                    Instant.now().minusSeconds(3600), Instant.now().plusSeconds(3 == id ? 15 : 365 * 86_400));
            }
        }
        final Path blocked = Files.createFile(directory.resolve("file"));
        settings = (id, context) ->
        {
            switch (state)
            {
                case "expired" -> context.securityDirectoryName(directory.resolve("pki" + id).toString());
                case "disk-full" -> context.dataDirectory(3 == id ? Path.of("small/3") : directory.resolve("" + id));
                case "clients-refused" -> context.sessionLimit(1);
                case "no-archive" -> context.archiveDirectoryName(blocked.resolve("archive").toString());
                default -> context.applyLimit(16);
            }
        };
    }

    private void degrade(final String state) throws Exception
    {
        switch (state)
        {
            case "healthy" -> write(100, 100);
            case "down" -> stop(3, Kind.UP_TO_DATE_VOTERS, 2);
            case "no-leader" ->
            {
                nodes[2].close();
                stop(3, Kind.LEADER_ID, -1);
            }
            case "cut-off" ->
            {
                cutOff(3);
                await(() -> 3 == nodes[1].counter(Kind.CUT_OFF_ID));
            }
            case "behind" ->
            {
                machines[3].delayNs = 5_000_000;
                write(15_000, 8);
                await(() -> nodes[3].counter(Kind.LAG_ENTRIES) > 10_000);
            }
            case "doubtful" ->
            {
                stop(3, Kind.UP_TO_DATE_VOTERS, 2);
                damage(3);
                cutOff(3);
                start(3);
                await(() -> nodes[3].counter(Kind.DOUBTFUL_TO) > 0);
            }
            case "emptied" ->
            {
                stop(3, Kind.UP_TO_DATE_VOTERS, 2);
                IoUtil.delete(directory.resolve("3").toFile(), false);
                start(3);
                await(() -> 1 == nodes[3].counter(Kind.REPLACED));
            }
            case "disk-full" -> new ProcessBuilder("sh", "-c", "cat /dev/zero > small/filler").start().waitFor();
            case "damaged" ->
            {
                write(50, 100_000);
                await(() -> nodes[3].counter(Kind.APPLIED_INDEX) > 53);
                cutOff(3);
                damage(3);
                await(() -> nodes[3].counter(Kind.DAMAGED_INDEX) > 0);
            }
            case "store-full" -> write(170, 100_000);
            default -> misbehave(state);
        }
    }

    private void misbehave(final String state) throws Exception
    {
        switch (state)
        {
            case "states-differ" ->
            {
                Stream.of(2, 3).forEach(id -> machines[id].shift = 1000L * id);
                write(1, 100);
                await(() -> nodes[1].counter(Kind.DIFFERENT_INDEX) > 0);
            }
            case "threw" ->
            {
                write(1, THROWING_LENGTH);
                await(() -> nodes[1].counter(Kind.FAILED_COUNT) > 0);
            }
            case "stopped" ->
            {
                machines[3].isFragile = true;
                write(1, FATAL_LENGTH);
                await(() -> null != nodes[3].failure());
            }
            case "clients-refused" ->
            {
                final Supplier<ClientContext> context = () -> new ClientContext().embeddedDriver(true)
                    .endpoints("1=localhost:" + (port + 101)).connectTimeout(Duration.ofSeconds(3));
                try (UkehiClient first = UkehiClient.connect(context.get()))
                {
                    first.request(new byte[1]);
                    CloseHelper.quietClose(() -> UkehiClient.connect(context.get()).request(new byte[1]));
                }
            }
            case "expired" -> await(() -> !nodes[3].health().isReady());
            case "unequal" ->
            {
                stop(3, Kind.UP_TO_DATE_VOTERS, 2);
                settings = (id, context) -> context.maxCommandLength(200_000);
                start(3);
                await(() -> nodes[3].counter(Kind.ERROR_COUNT) > 0 && 3 == nodes[1].counter(Kind.UP_TO_DATE_VOTERS));
            }
            case "no-archive" -> Thread.sleep(3000);
            default -> throw new IllegalArgumentException("there is no such state");
        }
    }

    private void start(final int id)
    {
        machines[id] = new Rows();
        final NodeContext context = new NodeContext().memberId(id).dataDirectory(directory.resolve("" + id))
            .members(Stream.of(1, 2, 3).map(one -> one + "=localhost:" + (port + one) + ":" + (port + 100 + one))
                .collect(Collectors.joining(",")))
            .httpEndpoint("localhost").segmentLength(2 << 20).leaderPriority(1 == id ? 9 : 1)
            .stateMachine(machines[id]);
        settings.accept(id, context);
        nodes[id] = UkehiNode.launch(context);
    }

    /** Stops a member, and waits until a counter of member 1 has a value. */
    private void stop(final int id, final Kind kind, final long value)
    {
        nodes[id].close();
        await(() -> value == nodes[1].counter(kind));
    }

    private void write(final int count, final int length)
    {
        for (int left = count; left > 0;)
        {
            final int batch = Math.min(left, length > 1000 ? 1 : 500);
            Stream.generate(() -> nodes[1].submit(new byte[length])).limit(batch).toList().forEach(one -> one.join());
            left -= batch;
        }
    }

    private void cutOff(final int id) throws Exception
    {
        firewall("table inet wall { chain in { type filter hook input priority 0; udp dport " + (port + id) +
            " drop; }; }");
    }

    private static void firewall(final String rules) throws Exception
    {
        if (0 != new ProcessBuilder("nft", rules).inheritIO().start().waitFor())
        {
            throw new IllegalStateException("nft has refused: " + rules);
        }
    }

    /** Overwrites a part of the member's first entries. */
    private void damage(final int id) throws IOException
    {
        try (Stream<Path> files = Files.list(directory.resolve("" + id));
            RandomAccessFile file = new RandomAccessFile(
                files.filter(one -> one.toString().endsWith(".seg")).sorted().findFirst().orElseThrow().toFile(), "rw"))
        {
            file.seek(4096 + 300);
            file.writeLong(-1);
        }
    }

    private void await(final BooleanSupplier condition)
    {
        for (final long endNs = System.nanoTime() + Duration.ofSeconds(60).toNanos(); !condition.getAsBoolean();)
        {
            if (System.nanoTime() - endNs > 0)
            {
                throw new IllegalStateException("no progress at " + new Throwable().getStackTrace()[1]);
            }
            LockSupport.parkNanos(10_000_000);
        }
    }

    /** A member that does not answer gets an empty file. */
    private void save(final String name) throws IOException
    {
        for (int id = 1; id <= 3; id++)
        {
            try (InputStream in = URI.create("http://localhost:" + (port + 100 + id) + "/metrics").toURL()
                .openConnection(Proxy.NO_PROXY).getInputStream())
            {
                Files.copy(in, directory.resolve(name + id));
            }
            catch (final IOException ignore)
            {
                Files.write(directory.resolve(name + id), new byte[0]);
            }
        }
    }
}
