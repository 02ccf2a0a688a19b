package io.ukehi.internal.client.calls;

import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.concurrent.Semaphore;

import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(30)
class AdmissionTest
{
    private static final int CALLERS = 3;
    private static final int CALLS = 200;

    @ParameterizedTest
    @CsvSource({"1, 0, 1", "4, 100, 4", "100, 16777216, 2", "100, 2147483647, 1"})
    void shouldKeepItsLimitsAndWakeEachCallerWhenAnotherThreadFreesRoom(
        final int maxCount, final int length, final int mostInFlight) throws InterruptedException
    {
        final Admission admission = new Admission(maxCount, null);
        final Semaphore admitted = new Semaphore(0);
        for (int caller = 0; caller < CALLERS; caller++)
        {
            Thread.ofPlatform().daemon().start(() ->
            {
                for (int i = 0; i < CALLS; i++)
                {
                    final CommandCall call = new CommandCall(CommandCall.Limit.WHOLE_CALL);
                    call.begin(0, Long.MAX_VALUE / 4);
                    admission.admit(new AsyncCall.Command<>(call, length, false, Ended::index), () -> false);
                    admitted.release();
                }
            });
        }
        for (int i = 0; i < CALLERS * CALLS; i++)
        {
            admitted.acquire();
            assertTrue(admission.calls.size() <= mostInFlight);
            admission.free(admission.calls.remove().length);
        }
    }
}
