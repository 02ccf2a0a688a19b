import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import java.util.Arrays;
import java.util.Random;

/** Sends 4 MB to an echo, and compares the replies. The environment has the client's settings. */
class LongValues
{
    private static final Random RANDOM = new Random(1);

    public static void main(final String[] args)
    {
        try (UkehiClient client = UkehiClient.connect(new ClientContext()))
        {
            // Some of these fill one datagram. With IPv4 a router refuses only those, and fragments a long write.
            for (int length = 1000; length < 1400; length += 16)
            {
                echo(client, length);
            }
            for (int i = 0; i < 40; i++)
            {
                echo(client, 100_000);
            }
        }
    }

    private static void echo(final UkehiClient client, final int length)
    {
        final byte[] command = new byte[length];
        RANDOM.nextBytes(command);
        if (!Arrays.equals(command, client.request(command)))
        {
            throw new IllegalStateException("the reply to a command of " + length + " bytes differs from it");
        }
    }
}
