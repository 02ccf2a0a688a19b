package io.ukehi.example;

import io.ukehi.node.CommandResult;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A stock of goods on three members. A command changes it by an amount; the reply is the new stock, or -1. */
public final class EmbeddingExample implements StateMachine
{
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    private long stock;

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        final long amount = Long.BYTES == length ? buffer.getLong(offset, ORDER) : 0;
        // Every member refuses the same commands. An exception would stop them all.
        final boolean isEnough = stock + amount >= 0;
        stock += isEnough ? amount : 0;
        reply.buffer(Long.BYTES).putLong(0, isEnough ? stock : -1, ORDER);
        reply.length(Long.BYTES);
    }

    @Override
    public long stateDigest()
    {
        return stock;
    }

    static NodeContext context(final int memberId, final String members)
    {
        return new NodeContext()
            .memberId(memberId)
            .members(members)
            .dataDirectoryName("stock-" + memberId)
            .stateMachine(new EmbeddingExample());
    }

    static String change(final UkehiNode node, final long amount) throws Exception
    {
        final byte[] command = ByteBuffer.allocate(Long.BYTES).order(ORDER).putLong(amount).array();
        final CommandResult result = node.submit(command).get();
        return switch (result.outcome())
        {
            case COMMITTED -> "reply " + new UnsafeBuffer(result.reply()).getLong(0, ORDER) + " at " + result.index();
            case UNKNOWN -> "perhaps changed, perhaps not: a linearizable query tells";
            default -> "not changed: " + result.outcome() + ", member " + node.leaderId() + " leads";
        };
    }

    public static void main(final String[] args) throws Exception
    {
        final String members = "1=localhost:9001:9101,2=localhost:9002:9102,3=localhost:9003:9103";
        try (UkehiNode node = UkehiNode.launch(context(Integer.parseInt(args[0]), members)))
        {
            // On SIGTERM a leader hands over before it stops.
            Runtime.getRuntime().addShutdownHook(new Thread(node::close));
            while (!node.isStopped())
            {
                Thread.sleep(1000);
                if (node.isLeader())
                {
                    System.out.println(change(node, 100) + "; " + change(node, -30));
                }
            }
        }
    }
}
