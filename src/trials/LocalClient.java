import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.kv.KvClient;

/** As the page about clients has it: nothing but the word ipc. */
class LocalClient
{
    public static void main(final String[] args)
    {
        try (UkehiClient client = UkehiClient.connect(new ClientContext().endpoints("1=ipc")))
        {
            new KvClient(client).put("a", "1");
        }
    }
}
