import io.ukehi.log.Durability;
import io.ukehi.node.CommandResult;
import io.ukehi.node.DriverMode;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import io.ukehi.raft.MemberState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;

/** Arguments: pool or callback, and a free UDP port, of which the next one is free, too. */
class Interrupts
{
    public static void main(final String[] args) throws Exception
    {
        final boolean isInvoked = "pool".equals(args[0]);
        final int port = Integer.parseInt(args[1]);
        final List<CompletableFuture<CommandResult>> commands = new ArrayList<>();
        try (UkehiNode node = UkehiNode.launch(new NodeContext()
            .memberId(1)
            .members("1=localhost:" + port + ":" + (port + 1))
            .dataDirectoryName(args[0])
            .driverMode(DriverMode.INVOKER)
            .durability(Durability.EVERY)
            .useAgentInvoker(isInvoked)
            .stateMachine((header, buffer, offset, length, reply) ->
            {
                if (!isInvoked)
                {
                    Thread.currentThread().interrupt();
                }
            })))
        {
            for (int round = 0; round < 20; round++)
            {
                final ExecutorService pool = Executors.newSingleThreadExecutor();
                if (isInvoked)
                {
                    pool.submit(() -> invoke(node));
                }
                while (MemberState.LEADER != node.state() && null == node.failure())
                {
                    Thread.sleep(1);
                }
                for (int i = 0; i < 50; i++)
                {
                    commands.add(node.submit(new UnsafeBuffer(new byte[64]), 0, 64));
                }
                pool.shutdownNow();
                pool.awaitTermination(10, TimeUnit.SECONDS);
            }
            final Thread last = new Thread(() -> invoke(node));
            if (isInvoked)
            {
                last.start();
            }
            for (final CompletableFuture<CommandResult> command : commands)
            {
                if (!command.get(20, TimeUnit.SECONDS).isCommitted())
                {
                    throw new AssertionError("a command ended as " + command.get().outcome(), node.failure());
                }
            }
        }
    }

    private static void invoke(final UkehiNode node)
    {
        while (MemberState.STOPPED != node.state() && !Thread.currentThread().isInterrupted())
        {
            node.invoke();
        }
    }
}
