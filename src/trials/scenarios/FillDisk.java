import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.client.UkehiClientException;
import io.ukehi.kv.KvClient;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/** Puts values until the members have no room for the shortest one. Arguments: endpoints. */
class FillDisk
{
    public static void main(final String[] args)
    {
        try (UkehiClient client = UkehiClient.connect(new ClientContext()
            .embeddedDriver(true)
            .endpoints(args[0])
            .messageTimeoutNs(TimeUnit.SECONDS.toNanos(2))))
        {
            final KvClient store = new KvClient(client);
            int stored = 0;
            for (int length = 300_000; length > 0; length /= 8)
            {
                try
                {
                    while (true)
                    {
                        store.put("a".getBytes(StandardCharsets.UTF_8), new byte[length]);
                        stored++;
                    }
                }
                catch (final UkehiClientException full)
                {
                    System.out.println(stored + " values are stored; of " + length + " bytes: " + full.getMessage());
                }
            }
        }
    }
}
