package io.ukehi.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Repository;
import io.ukehi.example.Manual;
import io.ukehi.kv.KvCodec;
import io.ukehi.kv.KvTransaction;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What the book says of the client is so. */
class ClientPageTest
{
    private static final Path PAGE =
        Repository.ROOT.resolve("src/site/markdown/client.md");

    private final String page = Manual.read(PAGE);

    @Test
    void shouldNameEveryRefusalOfOffer()
    {
        for (final Field field : UkehiClient.class.getFields())
        {
            assertTrue(long.class != field.getType() || page.contains("`" + field.getName() + "`"), field::getName);
        }
    }

    private static long limit(final String name) throws IOException
    {
        final Matcher row = Pattern.compile("\\| " + name + " \\| ([\\d,]+)")
            .matcher(Files.readString(PAGE.resolveSibling("store.md")));
        assertTrue(row.find(), name);
        return Long.parseLong(row.group(1).replace(",", ""));
    }

    @Test
    void shouldTellTheLimitsOfTheStore() throws IOException
    {
        assertEquals(KvCodec.MAX_KEY_LENGTH, limit("Key"));
        assertEquals(KvCodec.MAX_VALUE_LENGTH, 1024 * limit("Value"));
        assertEquals(KvCodec.MAX_COMMAND_LENGTH, 1024 * limit("Command or reply"));
        assertEquals(KvTransaction.MAX_COUNT, limit("Transaction"));
        assertEquals(KvTransaction.MAX_TTL_NS, TimeUnit.DAYS.toNanos(limit("Time to live")));
        assertEquals(KvCodec.MAX_LEASE_NS, TimeUnit.HOURS.toNanos(limit("Lease of a lock")));
    }
}
