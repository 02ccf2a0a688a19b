package io.ukehi.internal.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.codecs.client.ReplyCode;
import org.junit.jupiter.api.Test;

class FailureCodesTest
{
    private final FailureCodes codes = new FailureCodes();

    /** A waiting call of 0.4.0 would return an empty reply, as if its plain command had been applied. */
    @Test
    void shouldNeverRejectPlainCommandOfOlderClient()
    {
        codes.onConnect(6);
        for (final long keyed : new long[] {1, 2, 4, 5, 2, 4, 5, 4})
        {
            codes.onRejectable(keyed, keyed);
            assertEquals(ReplyCode.REJECTED_KEY_BARRED, codes.of(keyed, false));
            assertEquals(ReplyCode.FAILED, codes.of(3, false));
            assertEquals(ReplyCode.SESSION_LOST, codes.of(6, true));
        }
        assertEquals(ReplyCode.REJECTED_KEY_BARRED, codes.of(5, true));
    }
}
