import io.ukehi.client.ClientContext;
import io.ukehi.client.Outcome;
import io.ukehi.client.UkehiClient;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvCodec;
import io.ukehi.kv.KvEntry;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes at a steady rate and records the index of each write: write ENDPOINTS RATE FILE, until FILE.stop exists. Or
 * compares the state of a cluster with the recorded writes up to an index: compare ENDPOINTS FILE INDEX.
 */
class BackupLoad
{
    private static final int KEYS = 20_000;

    public static void main(final String[] args) throws IOException
    {
        try (UkehiClient client = UkehiClient.connect(new ClientContext().embeddedDriver(true).endpoints(args[1])))
        {
            if ("write".equals(args[0]))
            {
                System.out.println("connected");
                write(client, Integer.parseInt(args[2]), Path.of(args[3]));
            }
            else
            {
                compare(new KvClient(client), Path.of(args[2]), Long.parseLong(args[3]));
            }
        }
    }

    private static byte[] key(final long number)
    {
        return ("key" + number % KEYS).getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] value(final long number)
    {
        return ("value " + number + " of a load that a backup must not disturb").getBytes(StandardCharsets.UTF_8);
    }

    private static void write(final UkehiClient client, final int rate, final Path file) throws IOException
    {
        final UnsafeBuffer command = new UnsafeBuffer(new byte[256]);
        final List<Long> indexes = new ArrayList<>();
        final Path stop = Path.of(file + ".stop");
        final long beginNs = System.nanoTime();
        long sent = 0;
        boolean isStopped = false;
        while (!isStopped || indexes.size() < sent)
        {
            final long due = (long)((System.nanoTime() - beginNs) / 1e9 * rate);
            long result = 1;
            while (!isStopped && sent < due && result > 0)
            {
                final UnsafeBuffer key = new UnsafeBuffer(key(sent));
                final UnsafeBuffer value = new UnsafeBuffer(value(sent));
                result = client.offer(command, 0, KvCodec.encodePut(
                    command, 0, key, 0, key.capacity(), value, 0, value.capacity()));
                sent += result > 0 ? 1 : 0;
                if (0 == sent % 1000)
                {
                    isStopped = Files.exists(stop);
                }
            }
            client.poll((id, outcome, code, index, token, buffer, offset, length) ->
            {
                if (Outcome.COMMITTED != outcome)
                {
                    throw new IllegalStateException("write " + indexes.size() + ": " + outcome + " " + code);
                }
                // The replies of a session come in the order of its commands.
                indexes.add(index);
            });
        }
        final double seconds = (System.nanoTime() - beginNs) / 1e9;
        try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file))))
        {
            for (final long index : indexes)
            {
                out.writeLong(index);
            }
        }
        System.out.printf("%d writes, %.0f a second%n", sent, sent / seconds);
    }

    private static void compare(final KvClient store, final Path file, final long last) throws IOException
    {
        final Map<String, String> expected = new HashMap<>();
        final long count = Files.size(file) / Long.BYTES;
        long before = 0;
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file))))
        {
            for (long number = 0; number < count; number++)
            {
                final long index = in.readLong();
                if (index <= before)
                {
                    throw new IllegalStateException("the writes are not in order at index " + index);
                }
                before = index;
                if (index <= last)
                {
                    expected.put(new String(key(number), StandardCharsets.UTF_8),
                        new String(value(number), StandardCharsets.UTF_8));
                }
            }
        }
        final Map<String, String> found = new HashMap<>();
        for (final KvEntry entry : store.scan("", 2 * KEYS))
        {
            found.put(new String(entry.key(), StandardCharsets.UTF_8),
                new String(entry.value(), StandardCharsets.UTF_8));
        }
        if (expected.isEmpty() || !expected.equals(found))
        {
            expected.entrySet().removeAll(found.entrySet());
            throw new IllegalStateException(found.size() + " values, of which " + expected.size() + " are missing " +
                "or others than at index " + last + ", such as " + expected.entrySet().stream().findFirst());
        }
        if (before <= last)
        {
            throw new IllegalStateException("no write came after the backup");
        }
        System.out.println(found.size() + " values as at index " + last);
    }
}
