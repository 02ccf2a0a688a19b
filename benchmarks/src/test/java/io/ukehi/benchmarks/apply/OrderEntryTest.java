package io.ukehi.benchmarks.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.benchmarks.apply.OrderTypes.Command;
import io.ukehi.benchmarks.apply.OrderTypes.Load;
import io.ukehi.benchmarks.apply.OrderTypes.OrderStatus;
import io.ukehi.benchmarks.apply.OrderTypes.Result;
import io.ukehi.typed.Refused;
import io.ukehi.typed.TypedTester;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OrderEntryTest
{
    @Test
    void shouldAnswerAsTheOracleAlsoAfterRefusals()
    {
        final OrderInput input = new OrderInput(50, 9);
        final OrderOracle oracle = new OrderOracle();
        int refusals = 0;
        try (TypedTester<Command, OrderStatus, Result> tester = TypedTester.of(OrderEntry::new))
        {
            for (int i = 0; i < 300; i++)
            {
                final Command command = i > 0 ?
                    input.anyCommand() : new Load(IntStream.range(0, input.rowCount()).mapToObj(input::row).toList());
                if (oracle.refuses(command))
                {
                    assertThrows(Refused.class, () -> tester.apply(command));
                    refusals++;
                }
                else
                {
                    final Result reply = tester.apply(command);
                    assertEquals(oracle.apply(command, tester.now()), reply, "command " + i);
                }
                final OrderStatus query = input.anyQuery();
                assertEquals(oracle.query(query), tester.query(query), "after command " + i);
            }
        }
        assertTrue(refusals > 0, "the seed reaches a refusal");
    }
}
