import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.kv.KvClient;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** One client writes while many others come and stay. Arguments: endpoints, and how many come. */
class ManyClients
{
    public static void main(final String[] args)
    {
        final int count = Integer.parseInt(args[1]);
        int written = 0;
        try (MediaDriver driver = MediaDriver.launchEmbedded(new MediaDriver.Context()
            .threadingMode(ThreadingMode.SHARED).dirDeleteOnShutdown(true)))
        {
            final KvClient store = new KvClient(UkehiClient.connect(context(driver, args[0])));
            final List<UkehiClient> others = new ArrayList<>();
            for (int i = 0; i < count; i++)
            {
                others.add(UkehiClient.open(context(driver, args[0])));
                for (int round = 0; round < 10; round++)
                {
                    others.forEach(client -> client.poll((id, outcome, code, index, token, reply, at, length) -> {}));
                }
                store.put("key".getBytes(StandardCharsets.UTF_8), new byte[500_000]);
                written++;
            }
            final long connected =
                others.stream().filter(client -> UkehiClient.State.CONNECTED == client.state()).count();
            System.out.println(
                connected + " of " + count + " clients are connected, and " + written + " values written");
            System.exit(0);
        }
    }

    private static ClientContext context(final MediaDriver driver, final String endpoints)
    {
        return new ClientContext().aeronDirectoryName(driver.aeronDirectoryName()).endpoints(endpoints);
    }
}
