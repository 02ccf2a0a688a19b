import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import io.ukehi.raft.MemberState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/** Three members in one process. Arguments: the first of six free UDP ports. */
class SlowCommand
{
    private static final int SLOW_LENGTH = 13;

    public static void main(final String[] args) throws Exception
    {
        final int port = Integer.parseInt(args[0]);
        final String members = String.format("1=localhost:%d:%d,2=localhost:%d:%d,3=localhost:%d:%d",
            port, port + 1, port + 2, port + 3, port + 4, port + 5);
        final List<UkehiNode> nodes = new ArrayList<>();
        final Set<Integer> namedBy = ConcurrentHashMap.newKeySet();
        for (int id = 1; id <= 3; id++)
        {
            final int memberId = id;
            nodes.add(UkehiNode.launch(new NodeContext()
                .memberId(id)
                .members(members)
                .dataDirectoryName("slow-" + id)
                .stateMachine((header, buffer, offset, length, reply) -> sleep(SLOW_LENGTH == length ? 3_000 : 0))
                .errorHandler(error ->
                {
                    System.out.println("member " + memberId + ": " + error.getMessage());
                    if (String.valueOf(error.getMessage()).matches("(?s).*command at index \\d+.*"))
                    {
                        namedBy.add(memberId);
                    }
                })));
        }
        leader(nodes).submit(new UnsafeBuffer(new byte[SLOW_LENGTH]), 0, SLOW_LENGTH);
        sleep(10_000);
        while (!leader(nodes).submit(new UnsafeBuffer(new byte[1]), 0, 1).get().isCommitted())
        {
            sleep(100);
        }
        nodes.forEach(UkehiNode::close);
        if (3 != namedBy.size())
        {
            throw new AssertionError("the command is named by these members alone: " + namedBy);
        }
    }

    private static UkehiNode leader(final List<UkehiNode> nodes)
    {
        while (true)
        {
            for (final UkehiNode node : nodes)
            {
                if (MemberState.LEADER == node.state())
                {
                    return node;
                }
            }
            sleep(10);
        }
    }

    private static void sleep(final long ms)
    {
        try
        {
            Thread.sleep(ms);
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
        }
    }
}
