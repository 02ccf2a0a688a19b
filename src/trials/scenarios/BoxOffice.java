import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import io.ukehi.once.RequestKey;
import io.ukehi.typed.Codecs;
import io.ukehi.typed.Context;
import io.ukehi.typed.Refused;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedClient;
import io.ukehi.typed.TypedMachine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A box office in four builds, and its customers: see second-release.sh. The property "build" chooses the build. */
public final class BoxOffice extends TypedMachine<BoxOffice.Purchase, Long, BoxOffice.Ticket>
{
    private static final long PRICE_CENTS = 4995;
    private static final Map<String, Integer> PER_MILLE_BY_COUPON = Map.of("THIRD", 667);
    /** A customer waits through an election, but not through an outage. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    enum Build
    {
        /** Rounds prices down, and throws for an unknown coupon. */
        FIRST,
        /** Rounds to the nearest cent without a new version, and so changes the tickets that were sold. */
        FAULTY,
        /** Rounds to the nearest cent from version 1 on. */
        SECOND,
        /** As SECOND, and takes the full price for an unknown coupon. */
        CORRECTED
    }

    record Purchase(long seat, String coupon)
    {
    }

    record Ticket(long id, long seat, long cents)
    {
    }

    private final Build build = Build.valueOf(System.getProperty("build"));
    private final Table<Long, Ticket> tickets = table(1, Long.class, Ticket.class);

    @Override
    protected Ticket apply(final Purchase purchase, final Context context)
    {
        // The id comes first, so that a command that throws has something to undo.
        final long id = context.newUniqueId();
        final int perMille = Build.CORRECTED == build ?
            PER_MILLE_BY_COUPON.getOrDefault(purchase.coupon, 1000) : PER_MILLE_BY_COUPON.get(purchase.coupon);
        final int rounding = Build.FAULTY == build || versionInForce() >= 1 ? 500 : 0;
        final Ticket ticket = new Ticket(id, purchase.seat, (PRICE_CENTS * perMille + rounding) / 1000);
        Refused.unless(tickets.put(ticket.seat, ticket), "the seat is taken");
        return ticket;
    }

    @Override
    protected Ticket query(final Long seat)
    {
        return tickets.get(seat).orElseThrow(() -> new Refused("the seat is free"));
    }

    @Override
    protected int logicVersion()
    {
        return Build.SECOND == build || Build.CORRECTED == build ? 1 : 0;
    }

    @Override
    protected boolean failsAlone()
    {
        return true;
    }

    /** Arguments: "member", "customers", or "buy KEY SEAT COUPON". */
    public static void main(final String[] args) throws InterruptedException
    {
        if ("member".equals(args[0]))
        {
            runMember();
            return;
        }
        try (AsyncClient client = AsyncClient.connect(new ClientContext()))
        {
            final var office = new TypedClient<>(client, Codecs.of(Purchase.class, Long.class, Ticket.class));
            if ("customers".equals(args[0]))
            {
                runCustomers(office);
                return;
            }
            System.out.println(office.submit(RequestKey.of(args[1]), new Purchase(Long.parseLong(args[2]), args[3]))
                .handle((reply, failure) -> null == failure ? reply.value() : failure).join());
        }
    }

    private static void runMember() throws InterruptedException
    {
        final UkehiNode node = UkehiNode.launch(new NodeContext().stateMachine(new BoxOffice()));
        Runtime.getRuntime().addShutdownHook(new Thread(node::close));
        for (boolean wasReady = false; !node.isStopped(); Thread.sleep(20))
        {
            if (!wasReady && node.health().isReady())
            {
                wasReady = true;
                System.out.println("the box office is open");
            }
        }
        System.exit(null == node.failure() ? 0 : 1);
    }

    /** Buys seats from 100 on, and reads all tickets again after every tenth. Throws if a call fails or is late. */
    private static void runCustomers(final TypedClient<Purchase, Long, Ticket> office) throws InterruptedException
    {
        final List<Ticket> sold = new ArrayList<>();
        long longestNs = 0;
        for (boolean isLast = false; !isLast; Thread.sleep(100))
        {
            isLast = Files.exists(Path.of("customers.stop"));
            final long beginNs = System.nanoTime();
            sold.add(office.submit(new Purchase(100 + sold.size(), "THIRD")).join().value());
            if (isLast || 0 == sold.size() % 10)
            {
                final var answers = sold.stream().map(ticket -> office.query(ticket.seat)).toList();
                check(sold.equals(answers.stream().map(answer -> answer.join().value()).toList()), "a ticket differs");
            }
            longestNs = Math.max(longestNs, System.nanoTime() - beginNs);
            check(longestNs < PATIENCE.toNanos(), "a customer has waited for " + longestNs / 1_000_000 + " ms");
        }
        System.out.println(sold.size() + " tickets are unchanged; longest wait: " + longestNs / 1_000_000 + " ms");
    }

    private static void check(final boolean isGood, final String problem)
    {
        if (!isGood)
        {
            throw new IllegalStateException(problem);
        }
    }
}
