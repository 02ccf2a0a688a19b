package io.ukehi.node;

import io.ukehi.Child;
import io.ukehi.internal.os.Jvm;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.statemachine.StateMachine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A program whose main method returns without closing its node. */
@Tag("long")
@Timeout(120)
class EndOfProcessTest
{
    static final class Program
    {
        private static final long SLOW_LISTENER_NS = TimeUnit.MILLISECONDS.toNanos(300);

        public static void main(final String[] args) throws Exception
        {
            final Path directory = Path.of(args[0]);
            final String members = NodeContext.membersOnFreePorts(1);
            if ("groups".equals(args[1]))
            {
                UkehiGroups.launch(id -> context(directory, members).groups(2));
            }
            else
            {
                launch(context(directory, members), args[1]);
            }
            System.out.println("main returns");
        }

        private static void launch(final NodeContext context, final String setUp)
        {
            final UkehiNode node = UkehiNode.launch(context.useAgentInvoker("invoked".equals(setUp))
                .driverMode("embedded".equals(setUp) ? DriverMode.EMBEDDED : DriverMode.INVOKER));
            if ("client".equals(setUp))
            {
                node.client();
            }
            if ("invoked".equals(setUp))
            {
                Thread.ofPlatform().daemon().start(() ->
                {
                    while (!node.isStopped())
                    {
                        node.invoke();
                        LockSupport.parkNanos(1);
                    }
                });
            }
        }

        private static NodeContext context(final Path directory, final String members)
        {
            return new NodeContext().memberId(1).members(members).segmentLength(2 << 20)
                .dataDirectoryName(directory.resolve("data").toString())
                .aeronDirectoryName(directory.resolve("driver").toString())
                .stateMachine(failingAt(directory.resolve("fail")))
                .listener(new NodeListener()
                {
                    @Override
                    public void onFailure(final Throwable failure)
                    {
                        LockSupport.parkNanos(SLOW_LISTENER_NS);
                        System.out.println("the listener is told");
                    }
                });
        }

        /** A store that stops its node when a file exists. */
        private static StateMachine failingAt(final Path file)
        {
            final StateMachine store = new KvStateMachine();
            return (StateMachine)Proxy.newProxyInstance(
                Program.class.getClassLoader(), new Class<?>[]{StateMachine.class}, (proxy, method, arguments) ->
                {
                    if (!"doBackgroundWork".equals(method.getName()))
                    {
                        return method.invoke(store, arguments);
                    }
                    if (Files.exists(file))
                    {
                        throw new IllegalStateException("on purpose");
                    }
                    return 0;
                });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "embedded", "invoked", "client", "groups"})
    void shouldRunAsLongAsTheNodeAndEndWhenItHasStoppedByItself(final String setUp, @TempDir final Path directory)
        throws Exception
    {
        try (Child child = new Child(Jvm.brief().program(Program.class, directory, setUp)))
        {
            child.awaitOutput("main returns");
            assertFalse(child.endsWithin(1), child.output());

            Files.createFile(directory.resolve("fail"));
            child.awaitExit(15);
            final String said = child.output();
            assertTrue(said.contains("on purpose") && said.contains("the listener is told"), said);
            assertFalse(said.contains("AgentTerminationException") || said.contains("NoSuchMethodError"), said);
        }
    }
}
