import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.kv.KvClient;
import java.util.concurrent.TimeUnit;

/** Writes until the member has been away and is back. Arguments: directory of the member's media driver. */
class DriverDies
{
    public static void main(final String[] args) throws Exception
    {
        try (UkehiClient client = UkehiClient.connect(new ClientContext()
            .aeronDirectoryName(args[0])
            .endpoints("1=ipc")
            .messageTimeoutNs(TimeUnit.SECONDS.toNanos(30))))
        {
            final KvClient store = new KvClient(client);
            System.out.println("connected");
            final long startNs = System.nanoTime();
            long longestNs = 0;
            while (longestNs < TimeUnit.SECONDS.toNanos(5) &&
                System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(50))
            {
                final long putNs = System.nanoTime();
                store.put("a", "1");
                longestNs = Math.max(longestNs, System.nanoTime() - putNs);
                Thread.sleep(10);
            }
            if (longestNs < TimeUnit.SECONDS.toNanos(5))
            {
                throw new IllegalStateException("no write had to wait, so the member was never away");
            }
            System.out.println(
                "a write took " + TimeUnit.NANOSECONDS.toSeconds(longestNs) + " s, until the member was back");
        }
    }
}
