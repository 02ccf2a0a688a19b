import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvCodec;
import io.ukehi.raft.ReadConsistency;
import io.ukehi.raft.ReadConsistency.Level;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The client of far-apart.sh. Arguments: endpoints, and one of
 * <pre>
 *   fill COUNT LENGTH   puts so many values, many at a time, and prints the milliseconds
 *   times               prints the median microseconds of a command and of each kind of read
 *   write PREFIX MS     puts a key after each pause until it is ended, and prints each with the time of its reply
 * </pre>
 */
class FarClient
{
    private static final int SAMPLES = 7;

    public static void main(final String[] args)
    {
        try (UkehiClient client = UkehiClient.connect(new ClientContext()
            .embeddedDriver(true).endpoints(args[0]).messageTimeoutNs(TimeUnit.SECONDS.toNanos(30))))
        {
            final KvClient store = new KvClient(client);
            switch (args[1])
            {
                case "fill" -> fill(client, Integer.parseInt(args[2]), Integer.parseInt(args[3]));
                case "times" ->
                {
                    time("command", () -> store.put("greeting", "hello"));
                    for (final String kind : new String[]{"LINEARIZABLE", "LEASE", "FOLLOWER", "STALE"})
                    {
                        store.consistency(new ReadConsistency(Level.valueOf(kind), TimeUnit.SECONDS.toNanos(2)));
                        time(kind.toLowerCase(), () -> store.get("greeting"));
                    }
                }
                default ->
                {
                    for (int i = 0; true; i++)
                    {
                        store.put(args[2] + i, "value");
                        System.out.println(args[2] + i + " " + System.currentTimeMillis());
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(Long.parseLong(args[3])));
                    }
                }
            }
        }
    }

    private static void fill(final UkehiClient client, final int count, final int length)
    {
        final UnsafeBuffer value = new UnsafeBuffer(new byte[length]);
        final UnsafeBuffer command = new UnsafeBuffer(new byte[length + 100]);
        final long beganNs = System.nanoTime();
        for (int i = 0; i < count || client.outstandingCount() > 0;)
        {
            final UnsafeBuffer key = new UnsafeBuffer((length + "/" + i).getBytes(StandardCharsets.UTF_8));
            if (i < count &&
                client.offer(command, 0, KvCodec.encodePut(command, 0, key, 0, key.capacity(), value, 0, length)) > 0)
            {
                i++;
            }
            else
            {
                client.flush();
                client.idleStrategy().idle(
                    client.poll((id, outcome, code, index, token, buffer, offset, size) -> {}));
            }
        }
        System.out.println((System.nanoTime() - beganNs) / 1_000_000);
    }

    private static void time(final String name, final Runnable request)
    {
        final long[] timesNs = new long[SAMPLES];
        for (int i = 0; i < SAMPLES; i++)
        {
            final long beganNs = System.nanoTime();
            request.run();
            timesNs[i] = System.nanoTime() - beganNs;
        }
        Arrays.sort(timesNs);
        System.out.println(name + " " + timesNs[SAMPLES / 2] / 1000);
    }
}
