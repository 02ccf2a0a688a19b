import io.ukehi.client.ClientContext;
import io.ukehi.client.Outcome;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.ReplyCode;
import com.example.ledger.Ledger;
import io.ukehi.internal.cli.load.EchoClient;
import io.ukehi.internal.cli.load.EchoListener;
import io.ukehi.internal.cli.load.LoadClient;
import io.ukehi.internal.cli.load.LoadGenerator;
import io.ukehi.internal.cli.load.LoadObserver;
import io.ukehi.internal.cli.load.LoadResult;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.LongLongConsumer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Transfers between random accounts of the manual's ledger, which must be empty: ACCOUNTS IN-FLIGHT... For each
 * number in flight it prints that number, transfers a second, and p50 and p99 in microseconds. It fails if the ledger
 * refuses a transfer, or if a balance at the end is not what the transfers add up to.
 */
class LedgerLoad implements EchoClient, ReplyListener
{
    private static final long WARM_UP_NS = TimeUnit.SECONDS.toNanos(8);
    private static final long MEASURE_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long FUNDS = 1L << 50;
    private static final int MAX_AMOUNT = 20_000;

    private final UkehiClient client = UkehiClient.connect(LoadClient.configure(new ClientContext()));
    private final UnsafeBuffer command = new UnsafeBuffer(new byte[Ledger.COMMAND_LENGTH]);
    private final SplittableRandom random = new SplittableRandom(42);
    /** By correlation id: when a transfer was due, or the account of another command. */
    private final Long2LongHashMap notes = new Long2LongHashMap(Long.MIN_VALUE);
    /** What the ledger must have, from account 1 on. */
    private final long[] balances;
    private LongLongConsumer onAnswer;
    private EchoListener listener;

    LedgerLoad(final int accounts)
    {
        balances = new long[accounts];
        Arrays.fill(balances, FUNDS);
    }

    public static void main(final String[] args)
    {
        try (LedgerLoad load = new LedgerLoad(Integer.parseInt(args[0])))
        {
            load.toEachAccount(Ledger.OPEN, 0, (account, number) -> check(account == number, "the ledger is in use"));
            load.toEachAccount(Ledger.DEPOSIT, FUNDS, (account, balance) -> {});
            Arrays.stream(args).skip(1).mapToInt(Integer::parseInt).forEach(load::measure);
            // The reply to a deposit is the new balance.
            load.toEachAccount(Ledger.DEPOSIT, 1, (account, balance) ->
                check(load.balances[(int)account - 1] + 1 == balance, "account " + account + " has " + balance));
        }
    }

    private void measure(final int outstanding)
    {
        onAnswer = (stampNs, balance) -> listener.onEcho(stampNs);
        final LoadResult result =
            new LoadGenerator(this, LoadGenerator.STAMP_LENGTH, client.idleStrategy(), LoadObserver.NONE)
            .closedLoop(outstanding, WARM_UP_NS, MEASURE_NS);
        check(notes.isEmpty(), "transfers are unanswered");
        System.out.printf(
            "%d %.0f %.0f %.0f%n", outstanding, result.perSecond(), result.micros(50), result.micros(99));
    }

    private void toEachAccount(final long operation, final long amount, final LongLongConsumer onAnswerOfAccount)
    {
        onAnswer = onAnswerOfAccount;
        for (int account = 1; account <= balances.length || !notes.isEmpty();)
        {
            while (account <= balances.length && send(account, operation, account, 0, amount))
            {
                account++;
            }
            client.idleStrategy().idle(client.poll(this));
        }
    }

    @Override
    public boolean offer(final DirectBuffer stamp, final int offset, final int length)
    {
        final int from = random.nextInt(balances.length);
        final int to = (from + random.nextInt(1, balances.length)) % balances.length;
        final int amount = random.nextInt(1, MAX_AMOUNT);
        if (!send(stamp.getLong(offset, Ledger.ORDER), Ledger.TRANSFER, from + 1, to + 1, amount))
        {
            return false;
        }
        balances[from] -= amount;
        balances[to] += amount;
        return true;
    }

    private boolean send(
        final long note, final long operation, final long account, final long receiver, final long amount)
    {
        command.putLong(0, operation, Ledger.ORDER);
        command.putLong(Long.BYTES, account, Ledger.ORDER);
        command.putLong(2 * Long.BYTES, receiver, Ledger.ORDER);
        command.putLong(3 * Long.BYTES, amount, Ledger.ORDER);
        final long correlationId = client.offer(command, 0, Ledger.COMMAND_LENGTH);
        if (correlationId > 0)
        {
            notes.put(correlationId, note);
        }
        return correlationId > 0;
    }

    @Override
    public int poll(final EchoListener echoListener)
    {
        listener = echoListener;
        return client.poll(this);
    }

    @Override
    public void onReply(
        final long correlationId, final Outcome outcome, final ReplyCode code, final long index, final long token,
        final DirectBuffer buffer, final int offset, final int length)
    {
        check(Outcome.COMMITTED == outcome, "the session is lost");
        final long answer = buffer.getLong(offset, Ledger.ORDER);
        check(answer >= 0, "the ledger has refused a command");
        onAnswer.accept(notes.remove(correlationId), answer);
    }

    private static void check(final boolean isRight, final String problem)
    {
        if (!isRight)
        {
            throw new IllegalStateException(problem);
        }
    }

    @Override
    public int leaderId()
    {
        return client.leaderId();
    }

    @Override
    public void close()
    {
        client.close();
    }
}
