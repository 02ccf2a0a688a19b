package io.ukehi.sim.scenario.overloads;

import io.ukehi.client.ClientContext;
import io.ukehi.client.SteppedClient;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.stepped.PerfectPort;
import io.ukehi.sim.stepped.SteppedCluster;
import io.ukehi.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Members whose state machines take time, and their clients. All have their default limits and timeouts. */
abstract class BusyCluster extends SteppedCluster<OverloadMember>
{
    static final long STEP_NS = 2 * SimClock.MS;
    static final long SECOND_NS = 1_000 * SimClock.MS;
    static final int SECOND_STEPS = (int)(SECOND_NS / STEP_NS);

    final int size = 0 == random.nextInt(4) ? 5 : 3;
    final Map<String, PerfectPort> ports = new HashMap<>();
    final List<SteppedClient> clients = new ArrayList<>();

    BusyCluster(final long seed, final long label)
    {
        super(seed, label, STEP_NS);
    }

    /** The machine must charge the member for its calls. */
    abstract StateMachine newMachine(OverloadMember member);

    int priorityOf(final int id)
    {
        return 0;
    }

    final void startMembers()
    {
        for (int id = 1; id <= size; id++)
        {
            members.add(new OverloadMember(this, id, random.split(id)));
            members.getLast().start();
        }
    }

    final SteppedClient connect()
    {
        final ClientContext context = PerfectPort.newClient(ports, "user" + clients.size() + ":4000", random, size)
            .maxOutstanding(2048).nanoClock(this::timeNs);
        clients.add(new SteppedClient(context, 1));
        return clients.getLast();
    }

    @Override
    protected void afterStep()
    {
        for (final SteppedClient client : clients)
        {
            client.doWork();
            client.runCallbacks();
        }
    }
}
