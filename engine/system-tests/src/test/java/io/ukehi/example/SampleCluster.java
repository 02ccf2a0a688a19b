package io.ukehi.example;

import io.ukehi.LocalMembers;
import io.ukehi.client.ClientContext;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.StateMachine;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The base of tests that run samples against one member, which has its own ports and cluster id. */
@Timeout(120)
abstract class SampleCluster
{
    final LocalMembers local = new LocalMembers(1);
    final long clusterId = local.clientPort(1);

    @TempDir
    Path directory;
    UkehiNode node;

    NodeContext member(final StateMachine machine)
    {
        return local.context(1, directory.resolve("data")).clusterId(clusterId).stateMachine(machine);
    }

    void start(final NodeContext context)
    {
        node = LocalMembers.lead(context);
    }

    ClientContext settings()
    {
        return new ClientContext().endpoints(local.endpoints()).clusterId(clusterId);
    }

    @AfterEach
    void stop()
    {
        CloseHelper.close(node);
    }

    /** Keeps its commands, publishes them on topic 1, and replies with their count. The command "fail" fails alone. */
    static final class Journal implements StateMachine
    {
        final List<String> commands = new CopyOnWriteArrayList<>();
        volatile long lastIndex;
        private Services services;

        @Override
        public void onStart(final Services ofEngine)
        {
            services = ofEngine;
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer bytes, final int offset, final int length, final Reply reply)
        {
            final String command = bytes.getStringWithoutLengthAscii(offset, length);
            if ("fail".equals(command))
            {
                throw new IllegalStateException("a test");
            }
            commands.add(command);
            lastIndex = header.index();
            services.publish(1, bytes, offset, length);
            onQuery(lastIndex, bytes, offset, length, reply);
        }

        @Override
        public boolean onQuery(
            final long index, final DirectBuffer bytes, final int offset, final int length, final Reply reply)
        {
            reply.put(("count " + commands.size()).getBytes());
            return true;
        }

        @Override
        public boolean undoCallback()
        {
            return true;
        }
    }
}
