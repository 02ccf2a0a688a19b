import io.ukehi.node.NodeContext;
import io.ukehi.node.QueryResult;
import io.ukehi.node.UkehiNode;
import io.ukehi.raft.MemberState;
import io.ukehi.raft.ReadConsistency;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Three members in one process. Arguments: the first of six free UDP ports. */
class DifferentRules
{
    /** Each command adds as much as the version of the program says. */
    record Counter(int version, long[] count) implements StateMachine
    {
        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            count[0] += version;
        }

        @Override
        public boolean onQuery(
            final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
        {
            reply.buffer(Long.BYTES).putLong(0, count[0]);
            reply.length(Long.BYTES);
            return true;
        }

        @Override
        public SnapshotTask onTakeSnapshot()
        {
            final UnsafeBuffer frozen = new UnsafeBuffer(new byte[Long.BYTES]);
            frozen.putLong(0, count[0]);
            return writer -> writer.write(frozen, 0, Long.BYTES);
        }

        @Override
        public boolean isAppliedDuringSnapshot()
        {
            return true;
        }

        @Override
        public SnapshotLoader onLoadSnapshot()
        {
            return (buffer, offset, length) -> count[0] = buffer.getLong(offset);
        }

        @Override
        public long stateDigest()
        {
            return 1 + count[0];
        }
    }

    public static void main(final String[] args) throws Exception
    {
        final int port = Integer.parseInt(args[0]);
        final String members = String.format("1=localhost:%d:%d,2=localhost:%d:%d,3=localhost:%d:%d",
            port, port + 1, port + 2, port + 3, port + 4, port + 5);
        final List<UkehiNode> nodes = new ArrayList<>();
        for (int id = 1; id <= 3; id++)
        {
            nodes.add(UkehiNode.launch(new NodeContext()
                .memberId(id)
                .members(members)
                .dataDirectoryName("rules-" + id)
                .snapshotEntries(50)
                .snapshotLogPercent(0)
                .stateMachine(new Counter(id, new long[1]))));
        }
        int committed = 0;
        while (committed < 60)
        {
            for (final UkehiNode node : nodes)
            {
                if (MemberState.LEADER == node.state() &&
                    node.submit(new UnsafeBuffer(new byte[8]), 0, 8).get().isCommitted())
                {
                    committed++;
                }
            }
        }
        // The members compare their states at the check that follows the last command.
        Thread.sleep(8_000);
        final List<String> answers = new ArrayList<>();
        for (final UkehiNode node : nodes)
        {
            final QueryResult result = node.query(ReadConsistency.FOLLOWER, new UnsafeBuffer(new byte[8]), 0, 8).get();
            if (result.isAnswered())
            {
                answers.add("member " + node.context().memberId() + " says " +
                    new UnsafeBuffer(result.reply()).getLong(0));
            }
        }
        nodes.forEach(UkehiNode::close);
        if (!answers.isEmpty())
        {
            throw new AssertionError("after " + committed + " commands " + answers);
        }
    }
}
