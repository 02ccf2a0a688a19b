package io.ukehi.benchmarks.survey;

import io.ukehi.benchmarks.cluster.RelayLink;
import java.util.BitSet;
import java.util.UUID;
import org.agrona.DirectBuffer;

/** A program behind {@code ukehi relay}, which reaches the leader by IPC. The program yields while it waits. */
final class RelayLoad extends Load implements RelayLink.Listener
{
    enum Kind
    {
        COMMANDS, READS, MESSAGES
    }

    private final BitSet answered = new BitSet();
    private final Kind kind;
    private final RelayLink link;
    private long messageCount;

    RelayLoad(final Rows rows, final Members members, final Kind kind)
    {
        super(rows.inputs);
        this.kind = kind;
        final String driver = members.leaderDriver + "-relay";
        final ProcessBuilder builder = rows.launcher.command(
            "relay", "--sender", UUID.randomUUID().toString(), "--aeron-dir", driver, "-e", members.ipcEndpoints());
        builder.environment().put("UKEHI_CLIENT_AERON_DIR", members.leaderDriver);
        link = new RelayLink(builder, rows.directory, driver, this);
        if (Kind.MESSAGES == kind)
        {
            link.subscribe();
        }
    }

    @Override
    protected long offer()
    {
        return Kind.READS == kind ? link.offerQuery(sentCount, inputs.text, offset(), length) :
            link.offerCommand(inputs.text, offset(), length);
    }

    @Override
    void receive()
    {
        if (0 == link.poll())
        {
            Thread.yield();
        }
    }

    @Override
    public void onReply(final DirectBuffer bytes)
    {
        require(Kind.MESSAGES != kind || messageCount > endedCount, "a message is missing");
        check(endedCount++, bytes, 0, bytes.capacity());
    }

    @Override
    public void onAnswer(final long id, final DirectBuffer bytes)
    {
        check(id, bytes, 0, bytes.capacity());
        require(!answered.get((int)id), "an answer has come twice");
        answered.set((int)id);
        endedCount++;
    }

    @Override
    public void onMessage(final DirectBuffer bytes)
    {
        check(messageCount++, bytes, 0, bytes.capacity());
    }

    @Override
    public void close()
    {
        link.close();
    }
}
