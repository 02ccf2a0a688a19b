import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.client.CommandRejectedException;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import io.ukehi.once.RequestKey;
import io.ukehi.typed.Codecs;
import io.ukehi.typed.Context;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedClient;
import io.ukehi.typed.TypedMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;

/** A till in three builds, and its customer: see procedures.sh. The property "build" chooses the build. */
public final class Till extends TypedMachine<Long, Long, Till.Receipt>
{
    enum Build
    {
        /** Rounds a fee down. */
        FIRST,
        /** Rounds up without a new version, and so changes the past. */
        CHANGED,
        /** Rounds up from version 1 on. */
        SECOND
    }

    /** Receipts are numbered from 1 on, so a payment that is lost or doubled shifts all later ones. */
    record Receipt(long number, long cents, long fee)
    {
        static final Receipt NONE = new Receipt(0, 0, 0);
    }

    private final Build build = Build.valueOf(System.getProperty("build"));
    private final Table<Long, Receipt> receipts = table(1, Long.class, Receipt.class);

    @Override
    protected Receipt apply(final Long cents, final Context context)
    {
        final boolean roundsUp = Build.CHANGED == build || versionInForce() >= 1;
        final Receipt receipt = new Receipt(receipts.size() + 1, cents, (cents + (roundsUp ? 99 : 0)) / 100);
        // The row comes first, so that an entry which is passed over could leave a trace.
        receipts.put(receipt.number, receipt);
        if (cents < 0)
        {
            throw new IllegalArgumentException("the till cannot pay out");
        }
        return receipt;
    }

    @Override
    protected Receipt query(final Long number)
    {
        return receipts.get(number).orElse(Receipt.NONE);
    }

    @Override
    protected int logicVersion()
    {
        return Build.SECOND == build ? 1 : 0;
    }

    /** Arguments: "member", or what the customer does in turn: "compare", "pay", "pay-out" or "keep-paying". */
    public static void main(final String[] args) throws IOException, InterruptedException
    {
        if ("member".equals(args[0]))
        {
            runMember();
            return;
        }
        try (AsyncClient client = AsyncClient.connect(new ClientContext().embeddedDriver(true)))
        {
            final var customer = new Customer(
                new TypedClient<>(client, Codecs.of(Long.class, Long.class, Receipt.class)));
            for (final String action : args)
            {
                switch (action)
                {
                    case "compare" -> customer.compare();
                    case "pay" -> customer.pay(5);
                    case "pay-out" -> customer.send(-1);
                    case "keep-paying" -> customer.keepPaying();
                    default -> throw new IllegalArgumentException("a customer cannot " + action);
                }
            }
            System.out.println(customer.lines.size() + " results are acknowledged");
        }
    }

    private static void runMember() throws InterruptedException
    {
        final UkehiNode node = UkehiNode.launch(new NodeContext().stateMachine(new Till()));
        Runtime.getRuntime().addShutdownHook(new Thread(node::close));
        while (!node.isStopped())
        {
            Thread.sleep(20);
        }
        System.exit(null == node.failure() ? 0 : 1);
    }

    /**
     * Keeps its own record of what the cluster has acknowledged, in the file "acknowledged". A line has the cents of a
     * payment, and then the number and the fee of its receipt, or "failed". The line's position is the request key.
     */
    private static final class Customer
    {
        private static final Path FILE = Path.of("acknowledged");
        private static final String FAILED = " failed";
        private static final Duration PATIENCE = Duration.ofSeconds(30);

        private final TypedClient<Long, Long, Receipt> till;
        private final List<String> lines = new ArrayList<>();

        Customer(final TypedClient<Long, Long, Receipt> till) throws IOException
        {
            this.till = till;
            if (Files.exists(FILE))
            {
                lines.addAll(Files.readAllLines(FILE));
            }
        }

        void pay(final int count) throws IOException
        {
            for (int i = 0; i < count; i++)
            {
                // No amount is a multiple of 100, so each fee shows how it was rounded.
                send(150 + 100L * lines.size());
            }
        }

        void keepPaying() throws IOException, InterruptedException
        {
            for (boolean isLast = false; !isLast; Thread.sleep(250))
            {
                isLast = Files.exists(Path.of("paying.stop"));
                pay(1);
            }
        }

        void send(final long cents) throws IOException
        {
            final String line = submit(lines.size(), cents);
            Files.writeString(FILE, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            lines.add(line);
        }

        /** Throws unless the till has exactly the recorded receipts, and repeats each reply for its request key. */
        void compare()
        {
            long number = 1;
            for (final String line : lines)
            {
                if (!line.endsWith(FAILED))
                {
                    expect(line, read(number), "receipt " + number);
                    number++;
                }
            }
            expect(lineOf(Receipt.NONE), read(number), "the receipt after the last");
            // The repetitions come last, because they would apply a lost payment again.
            for (int key = 0; key < lines.size(); key++)
            {
                final String line = lines.get(key);
                expect(line, submit(key, Long.parseLong(line.split(" ")[0])), "the reply for key " + key);
            }
        }

        private String read(final long number)
        {
            return lineOf(till.query(number).join().value());
        }

        private String submit(final int key, final long cents)
        {
            try
            {
                return lineOf(till.submit(RequestKey.of("payment " + key), cents, PATIENCE).join().value());
            }
            catch (final CompletionException ex)
            {
                if (cents < 0 && ex.getCause() instanceof CommandRejectedException rejected &&
                    ReplyCode.FAILED == rejected.code())
                {
                    return cents + FAILED;
                }
                throw ex;
            }
        }

        private static String lineOf(final Receipt receipt)
        {
            return receipt.cents + " " + receipt.number + " " + receipt.fee;
        }

        private static void expect(final String expected, final String found, final String what)
        {
            if (!expected.equals(found))
            {
                throw new IllegalStateException(what + " is \"" + found + "\" instead of \"" + expected + "\"");
            }
        }
    }
}
