import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import io.ukehi.raft.ReadConsistency;
import io.ukehi.records.Since;
import io.ukehi.typed.Codecs;
import io.ukehi.typed.Context;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedClient;
import io.ukehi.typed.TypedMachine;
import java.util.function.ToLongFunction;

/**
 * Savings accounts in three builds, and their customer: see changed-records.sh. The property "build" chooses the
 * build. A command opens an account with a balance of 500, whose number is the length of the command.
 *
 * @param <V> the type of the rows.
 */
public final class Savings<V> extends TypedMachine<String, Integer, Long>
{
    private static final Codecs<String, Integer, Long> CODECS = Codecs.of(String.class, Integer.class, Long.class);

    record Account(long balance, long paid)
    {
    }

    /** An allowed change. */
    record Renamed(long amount, long spent, @Since(1) String note)
    {
    }

    /** A forbidden change, after which the balance would read as 70. */
    record Shifted(long points, long balance, long paid)
    {
    }

    private final Table<Integer, V> accounts;
    private final V newRow;
    private final ToLongFunction<V> balanceOf;

    private Savings(final Class<V> rows, final V newRow, final ToLongFunction<V> balanceOf)
    {
        super(CODECS);
        this.accounts = table(1, Integer.class, rows);
        this.newRow = newRow;
        this.balanceOf = balanceOf;
    }

    @Override
    protected Long apply(final String command, final Context context)
    {
        accounts.put(command.length(), newRow);
        return accounts.size();
    }

    @Override
    protected Long query(final Integer number)
    {
        return accounts.get(number).map(balanceOf::applyAsLong).orElse(0L);
    }

    /** Arguments: "member"; "open", which opens account 1; "fill", which fills several segments; or "balance". */
    public static void main(final String[] args) throws InterruptedException
    {
        if ("member".equals(args[0]))
        {
            runMember();
            return;
        }
        try (AsyncClient client = AsyncClient.connect(new ClientContext().embeddedDriver(true)))
        {
            final var savings = new TypedClient<>(client, CODECS);
            switch (args[0])
            {
                case "open" -> savings.submit("x").join();
                case "fill" ->
                {
                    for (int i = 0; i < 80; i++)
                    {
                        savings.submit("x".repeat(100_000)).join();
                    }
                }
                default -> System.out.println(savings.query(ReadConsistency.LINEARIZABLE, 1).join().value());
            }
        }
    }

    private static void runMember() throws InterruptedException
    {
        final Savings<?> machine = switch (System.getProperty("build"))
        {
            case "RENAMED" -> new Savings<>(Renamed.class, new Renamed(500, 70, ""), Renamed::amount);
            case "SHIFTED" -> new Savings<>(Shifted.class, new Shifted(0, 500, 70), Shifted::balance);
            default -> new Savings<>(Account.class, new Account(500, 70), Account::balance);
        };
        final UkehiNode node = UkehiNode.launch(new NodeContext().stateMachine(machine));
        Runtime.getRuntime().addShutdownHook(new Thread(node::close));
        while (!node.isStopped())
        {
            Thread.sleep(20);
        }
        System.exit(null == node.failure() ? 0 : 1);
    }
}
