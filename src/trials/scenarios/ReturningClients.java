import io.ukehi.client.ClientContext;
import io.ukehi.client.Outcome;
import io.ukehi.client.UkehiClient;
import io.ukehi.kv.KvCodec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * So many clients with default timeouts open sessions. When the file "round1" exists, each sends a command, and the
 * program prints how many sessions are lost; and so on for "round2". Arguments: endpoints, and the number of clients.
 */
final class ReturningClients
{
    private static final int ROUNDS = 2;

    private final List<UkehiClient> clients = new ArrayList<>();
    private final BitSet answered = new BitSet();
    private final UnsafeBuffer get = new UnsafeBuffer(new byte[KvCodec.keyCommandLength(1)]);

    public static void main(final String[] args)
    {
        new ReturningClients().run(args[0], Integer.parseInt(args[1]));
        Runtime.getRuntime().halt(0);
    }

    private void run(final String endpoints, final int count)
    {
        KvCodec.encodeGet(get, 0, new UnsafeBuffer(new byte[1]), 0, 1);
        while (answered.cardinality() < count)
        {
            if (clients.size() < count && clients.size() - answered.cardinality() < 16)
            {
                clients.add(UkehiClient.open(new ClientContext().endpoints(endpoints).maxOutstanding(16)));
            }
            poll();
        }
        final long[] sessions = clients.stream().mapToLong(UkehiClient::sessionId).toArray();
        System.out.println("connected");
        for (int round = 1; round <= ROUNDS; round++)
        {
            while (!Files.exists(Path.of("round" + round)))
            {
                poll();
            }
            final long beganNs = System.nanoTime();
            for (answered.clear(); answered.cardinality() < count;)
            {
                poll();
            }
            int lost = 0;
            for (int i = 0; i < count; i++)
            {
                lost += sessions[i] == clients.get(i).sessionId() ? 0 : 1;
                sessions[i] = clients.get(i).sessionId();
            }
            System.out.println("round " + round + ": " + lost + " sessions lost, and all " + count +
                " clients had an answer after " + (System.nanoTime() - beganNs) / 1_000_000 + " ms");
        }
    }

    private void poll()
    {
        for (int i = 0; i < clients.size(); i++)
        {
            final int number = i;
            final UkehiClient client = clients.get(i);
            client.poll((id, outcome, code, index, token, reply, at, length) ->
                answered.set(number, Outcome.COMMITTED == outcome));
            if (!answered.get(i) && 0 == client.outstandingCount())
            {
                client.offer(get, 0, get.capacity());
            }
        }
        LockSupport.parkNanos(10_000_000);
    }
}
