import io.ukehi.node.DriverMode;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import io.ukehi.raft.MemberState;
import org.agrona.concurrent.UnsafeBuffer;

/** Arguments: a free UDP port, of which the next one is free, too. */
class CloseWhileInvoked
{
    public static void main(final String[] args) throws Exception
    {
        final int port = Integer.parseInt(args[0]);
        for (int round = 0; round < 10; round++)
        {
            final UkehiNode node = UkehiNode.launch(new NodeContext()
                .memberId(1)
                .members("1=localhost:" + port + ":" + (port + 1))
                .dataDirectoryName("closed")
                .driverMode(DriverMode.INVOKER)
                .useAgentInvoker(true)
                .stateMachine((header, buffer, offset, length, reply) -> {}));
            final Thread invoker = new Thread(() ->
            {
                while (MemberState.STOPPED != node.state())
                {
                    node.invoke();
                }
            });
            invoker.start();
            while (MemberState.LEADER != node.state())
            {
                Thread.sleep(1);
            }
            for (int i = 0; i < 1_000; i++)
            {
                node.submit(new UnsafeBuffer(new byte[64]), 0, 64);
            }
            node.close();
            invoker.join();
            if (null != node.failure())
            {
                throw new AssertionError("the member has failed", node.failure());
            }
        }
    }
}
