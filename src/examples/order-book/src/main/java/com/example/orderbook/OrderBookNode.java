package com.example.orderbook;

import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import io.ukehi.raft.MemberState;

/** A member of the order book's cluster: member id, and the members where they are not those below. */
public final class OrderBookNode
{
    private static final String MEMBERS = "1=localhost:9011:9111,2=localhost:9012:9112,3=localhost:9013:9113";

    private OrderBookNode()
    {
    }

    public static void main(final String[] args) throws InterruptedException
    {
        final int memberId = Integer.parseInt(args[0]);
        final String name = "member " + memberId + ", process " + ProcessHandle.current().pid();
        final NodeContext context = new NodeContext()
            .memberId(memberId)
            .members(args.length > 1 ? args[1] : MEMBERS)
            .dataDirectoryName("orders-data-" + memberId)
            .stateMachine(new OrderBook())
            .errorHandler(error -> System.err.println(name + ": " + error));
        try (UkehiNode node = UkehiNode.launch(context))
        {
            MemberState told = null;
            while (MemberState.STOPPED != node.state())
            {
                final MemberState role = node.state();
                if (role != told)
                {
                    System.out.println(name + ": " + role);
                    told = role;
                }
                Thread.sleep(50);
            }
            System.err.println(name + ": stopped by " + node.failure());
        }
    }
}
