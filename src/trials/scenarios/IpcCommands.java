import io.ukehi.client.ClientContext;
import io.ukehi.client.Outcome;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvCodec;
import io.ukehi.kv.KvReplyDecoder;
import io.ukehi.kv.KvStatus;
import java.io.File;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Counts up at a steady rate. Each command sets a key to the next number if it has the one before, so a command that
 * is lost, repeated or out of order fails. Arguments: endpoints, the least number of commands, commands a second, and
 * the file that appears when the kills are over.
 */
class IpcCommands implements ReplyListener
{
    private static final UnsafeBuffer KEY = new UnsafeBuffer("count".getBytes());
    /** An election takes far less, and a client that waits for Aeron to give up on the dead driver takes 10 s. */
    private static final long OUTAGE_MS = 5000;

    private final KvReplyDecoder reply = new KvReplyDecoder();
    private long answered;
    private long answeredNs = System.nanoTime();
    private long longestSilenceNs;

    public static void main(final String[] args)
    {
        try (UkehiClient client = UkehiClient.connect(new ClientContext().endpoints(args[0])))
        {
            new KvClient(client).put(KEY.byteArray(), new byte[Long.BYTES]);
            new IpcCommands().run(client, Long.parseLong(args[1]), Long.parseLong(args[2]), new File(args[3]));
        }
    }

    private void run(final UkehiClient client, final long leastCount, final long perSecond, final File end)
    {
        final long sessionId = client.sessionId();
        System.out.println("process " + ProcessHandle.current().pid());
        final UnsafeBuffer command = new UnsafeBuffer(new byte[128]);
        final UnsafeBuffer values = new UnsafeBuffer(new byte[2 * Long.BYTES]);
        final long startNs = System.nanoTime();
        long sent = 0;
        while (answered < sent || sent < leastCount || !end.exists())
        {
            final long due = (System.nanoTime() - startNs) / 1_000_000 * perSecond / 1000;
            while (sent < due && (sent < leastCount || !end.exists()))
            {
                values.putLong(0, sent);
                values.putLong(Long.BYTES, sent + 1);
                final int length = KvCodec.encodeCas(
                    command, 0, KEY, 0, KEY.capacity(), values, 0, Long.BYTES, values, Long.BYTES, Long.BYTES);
                if (client.offer(command, 0, length) < 0)
                {
                    break;
                }
                sent++;
            }
            client.idleStrategy().idle(client.poll(this));
        }
        final long stored = new UnsafeBuffer(ByteBuffer.wrap(new KvClient(client).get(KEY.byteArray()))).getLong(0);
        final long silenceMs = TimeUnit.NANOSECONDS.toMillis(longestSilenceNs);
        System.out.printf("%,d commands, each once and in order; the longest silence was %d ms%n", sent, silenceMs);
        if (stored != sent || sessionId != client.sessionId() || silenceMs > OUTAGE_MS)
        {
            throw new IllegalStateException("the count is " + stored + " of " + sent + ", session " + sessionId +
                " has become " + client.sessionId() + ", and the longest silence was " + silenceMs + " ms");
        }
    }

    @Override
    public void onReply(
        final long correlationId,
        final Outcome outcome,
        final ReplyCode code,
        final long index,
        final long token,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        answered++;
        if (Outcome.COMMITTED != outcome || !reply.wrap(buffer, offset, length) || KvStatus.OK != reply.status())
        {
            throw new IllegalStateException("command " + answered + " has ended as " + outcome + ", " + code);
        }
        final long nowNs = System.nanoTime();
        longestSilenceNs = Math.max(longestSilenceNs, nowNs - answeredNs);
        answeredNs = nowNs;
    }
}
