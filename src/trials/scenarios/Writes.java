import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.kv.KvClient;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/** Puts values until one is not stored. Arguments: endpoints, how many, and how long each is. */
class Writes
{
    public static void main(final String[] args)
    {
        final int count = Integer.parseInt(args[1]);
        int stored = 0;
        try (UkehiClient client = UkehiClient.connect(new ClientContext()
            .embeddedDriver(true)
            .endpoints(args[0])
            .messageTimeoutNs(TimeUnit.SECONDS.toNanos(15))))
        {
            final byte[] value = new byte[Integer.parseInt(args[2])];
            Arrays.fill(value, (byte)'x');
            final KvClient store = new KvClient(client);
            while (stored < count)
            {
                store.put(("key" + stored).getBytes(StandardCharsets.UTF_8), value);
                stored++;
            }
        }
        finally
        {
            System.out.println(stored + " of " + count + " values are stored");
        }
    }
}
