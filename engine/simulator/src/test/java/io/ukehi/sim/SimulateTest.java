package io.ukehi.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SimulateTest
{
    /** Scripts take the code 1 for a violated rule. */
    @ParameterizedTest
    @ValueSource(strings = {"--seed", "--seeds ten", "--events --trace", "--seed 9223372036854775808", "--other"})
    void shouldExitWithTwoWhenTheCommandLineIsWrong(final String line)
    {
        final ByteArrayOutputStream output = new ByteArrayOutputStream();

        assertEquals(2, Simulate.run(line.split(" "), new PrintStream(output)));
        assertTrue(output.toString().contains("usage: simulate"), output::toString);
    }
}
