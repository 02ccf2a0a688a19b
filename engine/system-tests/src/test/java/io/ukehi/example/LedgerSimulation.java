package io.ukehi.example;

import com.example.ledger.Ledger;
import io.ukehi.sim.SimApplication;
import io.ukehi.sim.Simulate;
import io.ukehi.statemachine.StateMachine;
import java.util.random.RandomGenerator;
import org.agrona.MutableDirectBuffer;

/** The ledger of the manual, and clients that open accounts, pay money in and transfer it. */
public final class LedgerSimulation implements SimApplication
{
    private static final int ACCOUNTS = 8;

    @Override
    public StateMachine newStateMachine()
    {
        return new Ledger();
    }

    @Override
    public int encodeCommand(final RandomGenerator random, final MutableDirectBuffer buffer, final int offset)
    {
        buffer.putLong(offset, 1 + random.nextInt(3), Ledger.ORDER);
        buffer.putLong(offset + Long.BYTES, 1 + random.nextInt(ACCOUNTS), Ledger.ORDER);
        buffer.putLong(offset + 2 * Long.BYTES, 1 + random.nextInt(ACCOUNTS), Ledger.ORDER);
        buffer.putLong(offset + 3 * Long.BYTES, random.nextInt(100), Ledger.ORDER);
        return Ledger.COMMAND_LENGTH;
    }

    @Override
    public int encodeQuery(final RandomGenerator random, final MutableDirectBuffer buffer, final int offset)
    {
        buffer.putLong(offset, 1 + random.nextInt(ACCOUNTS), Ledger.ORDER);
        return Ledger.QUERY_LENGTH;
    }

    public static void main(final String[] args)
    {
        Simulate.check(new LedgerSimulation(), Long.parseLong(args[0]), Long.parseLong(args[1]), 20_000);
        System.out.println("no rule was broken");
    }
}
