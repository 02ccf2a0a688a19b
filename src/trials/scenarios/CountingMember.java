import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A member that answers each command with the number of commands so far. So a program that sends the numbers from 1 on
 * gets each one back only if none is lost, repeated or out of order. Its settings come from the environment.
 */
class CountingMember implements StateMachine
{
    private long count;

    public static void main(final String[] args) throws InterruptedException
    {
        UkehiNode.launch(new NodeContext().httpEndpoint("localhost").stateMachine(new CountingMember()));
        Thread.currentThread().join();
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        reply.buffer(Long.BYTES).putLong(0, ++count);
        reply.length(Long.BYTES);
    }

    @Override
    public SnapshotTask onTakeSnapshot()
    {
        final UnsafeBuffer frozen = new UnsafeBuffer(new byte[Long.BYTES]);
        frozen.putLong(0, count);
        return writer -> writer.write(frozen, 0, Long.BYTES);
    }

    @Override
    public SnapshotLoader onLoadSnapshot()
    {
        return (buffer, offset, length) -> count = buffer.getLong(offset);
    }
}
