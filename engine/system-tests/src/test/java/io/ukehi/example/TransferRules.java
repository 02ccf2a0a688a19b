package io.ukehi.example;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;

/** Transfers that cost a fee from state machine version 1 on. */
abstract class TransferRules implements StateMachine
{
    @Override
    public int rulesVersion()
    {
        return 1; // the highest version that this program knows; 0 if you return nothing
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        if (header.rulesVersion() < 1)
        {
            transferWithoutFee(buffer, offset);
        }
        else
        {
            transferWithFee(buffer, offset);
        }
    }

    abstract void transferWithoutFee(DirectBuffer command, int commandOffset);

    abstract void transferWithFee(DirectBuffer command, int commandOffset);
}
