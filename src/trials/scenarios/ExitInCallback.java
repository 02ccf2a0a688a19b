import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import io.ukehi.raft.MemberState;
import org.agrona.concurrent.UnsafeBuffer;

/** Arguments: which callback exits, and a free UDP port, of which the next one is free, too. */
class ExitInCallback
{
    public static void main(final String[] args) throws Exception
    {
        final String place = args[0];
        final int port = Integer.parseInt(args[1]);
        final UkehiNode node = UkehiNode.launch(new NodeContext()
            .memberId(1)
            .members("1=localhost:" + port + ":" + (port + 1))
            .dataDirectoryName(place)
            .stateMachine((header, buffer, offset, length, reply) -> exitIf("state-machine".equals(place)))
            .commandListener((correlationId, outcome, index, fencingToken, reply, offset, length) ->
            {
                exitIf("listener".equals(place));
                throw new IllegalStateException("for the error handler");
            })
            .errorHandler(error -> exitIf("error-handler".equals(place))));
        Runtime.getRuntime().addShutdownHook(new Thread(node::close));
        while (MemberState.LEADER != node.state())
        {
            Thread.sleep(1);
        }
        node.offer(new UnsafeBuffer(new byte[64]), 0, 64);
        Thread.sleep(Long.MAX_VALUE);
    }

    private static void exitIf(final boolean isHere)
    {
        if (isHere)
        {
            System.exit(0);
        }
    }
}
