package io.ukehi.benchmarks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TurnsTest
{
    @Test
    void shouldLetTheSidesGoFirstOneAfterTheOther()
    {
        final List<Integer> order = new ArrayList<>();
        Turns.take(3, 3, (side, round) -> order.add(side));

        assertEquals(List.of(0, 1, 2, 1, 2, 0, 2, 0, 1), order);
    }

    @Test
    void shouldFindTheRatioAlthoughTheMachineDriftsAndStalls()
    {
        final Turns<Double> turns =
            Turns.take(2, 20, (side, round) -> (1 + round) * (1 + side) * (0 == side && 7 == round ? 100.0 : 1.0));

        assertEquals(new Turns.Ratio(2, 2, 2), turns.ratio(1, 0, Double::doubleValue));
        assertEquals(21, turns.median(1, Double::doubleValue));
    }
}
