package io.ukehi.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.codecs.client.SenderCode;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StoredCodesTest
{
    @Test
    void shouldGiveEachResultOfAClaimTheCodeOfTheProtocol()
    {
        for (final ClaimResult result : ClaimResult.values())
        {
            assertEquals(SenderCode.valueOf(result.name()).value(), result.code);
        }
    }

    @Test
    void shouldKeepTheCodesOfReleasedVerdicts()
    {
        assertEquals("[APPLIED, REPEATED, KEY_REUSED, KEY_BARRED, KEY_FORGOTTEN, KEYS_FULL, NUMBER_USED]",
            IntStream.range(0, 7).mapToObj(Verdict::of).toList().toString());
    }
}
