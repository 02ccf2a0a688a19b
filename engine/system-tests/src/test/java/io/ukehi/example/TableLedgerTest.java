package io.ukehi.example;

import com.example.ledger.Ledger;
import com.example.ledger.TableLedger;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.testkit.StateMachineTester;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("compute")
class TableLedgerTest
{
    @Test
    void shouldAnswerAsTheHandwrittenLedgerDoesAcrossRestarts()
    {
        final StateMachineTester<Ledger> handwritten = new StateMachineTester<>(Ledger::new);
        final StateMachineTester<TableLedger> tables = new StateMachineTester<>(TableLedger::new);
        final LedgerSimulation clients = new LedgerSimulation();
        final SplittableRandom random = new SplittableRandom(1);
        final byte[] command = new byte[Ledger.COMMAND_LENGTH];
        final byte[] query = new byte[Ledger.QUERY_LENGTH];
        for (int i = 1; i <= 600; i++)
        {
            clients.encodeCommand(random, new UnsafeBuffer(command), 0);
            assertArrayEquals(handwritten.apply(command), tables.apply(command), "command " + i);
            clients.encodeQuery(random, new UnsafeBuffer(query), 0);
            assertArrayEquals(handwritten.query(query), tables.query(query), "query " + i);
            assertTrue(0 != i % 200 || tables.restart());
        }
    }

    @Test
    void shouldShareTheMemoryOfTheProcessAsTheStoreDoes()
    {
        final List<StateMachine> machines = List.of(new TableLedger(), new KvStateMachine());
        assertEquals(machines.getLast().stateCapacity(), machines.getFirst().stateCapacity());
        machines.forEach(machine -> machine.onMemoryPlan(3, 80 << 20));
        // Tables set 20 MiB aside for the changes of one command.
        assertEquals(machines.getLast().stateCapacity() - (10 << 20), machines.getFirst().stateCapacity());
        machines.forEach(StateMachine::onStop);
    }
}
