package io.ukehi.internal.replica;

import io.ukehi.client.MemberStatus;
import io.ukehi.client.UkehiClient;
import io.ukehi.fencing.FencingToken;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvEntry;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.node.UkehiNode;
import io.ukehi.once.RequestKey;
import io.ukehi.once.Settlement;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A backup of each release that could make one is restored to what that release has reported. */
@Timeout(60)
@Tag("long")
class ReleasedBackupsTest extends ReleasedData
{
    private String reported;

    @ParameterizedTest
    @CsvSource({
        "df1db305, false", "7dd78795, false", "64fb968a, true", "7c5bded2, true", "e752b585, true", "54ed6f29, true",
        "9e71488ef, true"})
    void shouldRestoreTheSameDigestAndVersionsAndGoOnWithHigherTokens(final String release, final boolean hasKeys)
        throws IOException
    {
        copy("backups", release);
        reported = Files.readString(directory.resolve("reported"));
        final long index = Long.parseLong(reported("the state at index (\\d+)"));
        final String members = restorePair("store.backup");
        try (UkehiNode first = launch(1, members, new KvStateMachine()))
        {
            final MemberStatus status = statusAfter(index, first);
            assertEquals(index, status.appliedIndex());
            assertEquals(Long.parseUnsignedLong(reported("leader .* (\\p{XDigit}{16}) "), 16), status.stateDigest());

            try (UkehiNode second = launch(2, members, new KvStateMachine());
                UkehiClient client = UkehiClient.connect(clientOf(second)))
            {
                final KvClient store = new KvClient(client);
                assertStored(store, "a", "3");
                assertStored(store, "b", "2");
                assertNull(store.get("gone"));
                if (hasKeys)
                {
                    assertEquals(assertStored(store, "once", "6"), assertInstanceOf(
                        Settlement.Applied.class, second.client().settle(RequestKey.of("one")).join()).index());
                }
                assertTrue(FencingToken.isBefore(Long.parseLong(reported("UKEHI_TOKEN\n(\\d+)")),
                    store.acquire("door", Duration.ofSeconds(5).toNanos()).token()));
            }
        }
    }

    /** Returns the version. */
    private long assertStored(final KvClient store, final String key, final String value)
    {
        final KvEntry entry = store.getEntry(key.getBytes(US_ASCII));
        assertEquals(value, entry.valueText());
        assertEquals(Long.parseLong(reported("put " + key + " " + value + ".*\nstored, version (\\d+)")),
            entry.version());
        return entry.version();
    }

    private String reported(final String regex)
    {
        final Matcher matcher = Pattern.compile(regex).matcher(reported);
        assertTrue(matcher.find(), regex);
        return matcher.group(1);
    }
}
