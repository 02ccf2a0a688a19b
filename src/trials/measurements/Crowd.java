import static java.nio.charset.StandardCharsets.UTF_8;

import io.aeron.Aeron;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvCodec;
import io.ukehi.raft.ReadConsistency;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * So many clients open sessions and stay. Once the file "busy" exists, each has a command and a query in flight, whose
 * answers have 20 kB. They end when the file "end" exists. Arguments: endpoints, and the number of clients.
 */
class Crowd
{
    private static final int CLIENTS_OF_DRIVER = 25;
    private static final List<UkehiClient> CLIENTS = new ArrayList<>();
    private static Aeron aeron;
    private static int[] answers;
    private static boolean[] isAsking;

    public static void main(final String[] args)
    {
        final int count = Integer.parseInt(args[1]);
        answers = new int[count];
        isAsking = new boolean[count];
        final UnsafeBuffer key = new UnsafeBuffer("key".getBytes(UTF_8));
        final UnsafeBuffer get = new UnsafeBuffer(new byte[KvCodec.keyCommandLength(key.capacity())]);
        KvCodec.encodeGet(get, 0, key, 0, key.capacity());
        try (UkehiClient client = UkehiClient.connect(new ClientContext().embeddedDriver(true).endpoints(args[0])))
        {
            new KvClient(client).put(key.byteArray(), new byte[20_000]);
        }

        while (connectedCount() < count)
        {
            if (!Files.exists(Path.of("crowd.log")))
            {
                // The trial has given up.
                Runtime.getRuntime().halt(1);
            }
            if (CLIENTS.size() < count && CLIENTS.size() - connectedCount() < 16)
            {
                CLIENTS.add(UkehiClient.open(context(args[0])));
            }
            poll(null);
        }
        System.out.println("connected");
        while (!Files.exists(Path.of("end")))
        {
            poll(Files.exists(Path.of("busy")) ? get : null);
        }
        System.out.println(connectedCount() + " are connected, and each has had at least " +
            Arrays.stream(answers).min().orElseThrow() + " answers");
        Runtime.getRuntime().halt(0);
    }

    /**
     * Each 25th client has a media driver, which the next ones use too. All share a thread, so their timeouts are long.
     */
    private static ClientContext context(final String endpoints)
    {
        final String directory = "/dev/shm/crowd" + CLIENTS.size() / CLIENTS_OF_DRIVER;
        final ClientContext context = new ClientContext().endpoints(endpoints).maxOutstanding(16)
            .keepAliveIntervalNs(1_000_000_000L).keepAliveTimeoutNs(5_000_000_000L).messageTimeoutNs(60_000_000_000L);
        final int place = CLIENTS.size() % CLIENTS_OF_DRIVER;
        if (1 == place)
        {
            aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(directory));
        }
        return 0 == place ?
            context.embeddedDriver(true).useDriverInvoker(false).aeronDirectoryName(directory) : context.aeron(aeron);
    }

    private static long connectedCount()
    {
        return CLIENTS.stream().filter(client -> client.sessionId() > 0).count();
    }

    /** @param get null while the clients are idle. */
    private static void poll(final UnsafeBuffer get)
    {
        for (int i = 0; i < CLIENTS.size(); i++)
        {
            final int number = i;
            final UkehiClient client = CLIENTS.get(i);
            client.poll((id, outcome, code, index, token, reply, at, length) -> {},
                (id, code, memberId, index, answer, at, length) ->
                {
                    answers[number] += QueryCode.ANSWERED == code ? 1 : 0;
                    isAsking[number] = false;
                });
            if (null != get && 0 == client.outstandingCount())
            {
                client.offer(get, 0, get.capacity());
            }
            if (null != get && !isAsking[i])
            {
                isAsking[i] = client.offerQuery(
                    ReadConsistency.ANY_AGE, UkehiClient.ANY_MEMBER, get, 0, get.capacity()) > 0;
            }
        }
        LockSupport.parkNanos(5_000_000);
    }
}
