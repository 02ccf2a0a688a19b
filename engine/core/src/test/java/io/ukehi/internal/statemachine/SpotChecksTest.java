package io.ukehi.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpotChecksTest
{
    @ParameterizedTest
    @CsvSource({"0, 256, 2", "100000, 24, 2", "1000000, 3, 2", "1000001, 0, 0"})
    void shouldCheckFewerQueriesWhenTheDigestTakesLonger(final long costNs, final int first, final int later)
    {
        final SpotChecks checks = new SpotChecks(null, null);
        checks.digestCostNs = () -> costNs;
        assertEquals(first, IntStream.range(0, 1000).filter(query -> checks.isQueryDue()).count());
        assertEquals(later, IntStream.range(0, 9000).filter(query -> checks.isQueryDue()).count());
    }
}
