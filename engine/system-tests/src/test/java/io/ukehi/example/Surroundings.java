package io.ukehi.example;

import io.ukehi.bridge.ScriptedService;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.LeaderLease;
import io.ukehi.node.UkehiNode;
import io.ukehi.partition.ConsistentHashRing;
import io.ukehi.partition.RingNode;
import java.nio.ByteOrder;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongPredicate;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.IdleStrategy;

/** What a reader's program has around the short samples of the manual. Nothing here runs: the samples are compiled. */
public abstract class Surroundings
{
    protected static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    protected UkehiNode node;
    protected UkehiClient client;
    protected KvClient store;
    protected LeaderLease lease;
    protected Venue venue;
    protected MutableDirectBuffer order;
    protected MutableDirectBuffer buffer;
    protected MutableDirectBuffer command;
    protected MutableDirectBuffer query;
    protected MutableDirectBuffer answer;
    protected IdleStrategy idleStrategy;
    protected LongAdder ended;
    protected ConsistentHashRing before;
    protected ConsistentHashRing after;
    protected long leaseNs;
    protected ReplyListener listener;
    protected int id;
    protected int count;
    protected int sent;
    protected int offset;
    protected int length;
    protected int queryLength;

    /** Something outside the cluster that takes orders with a fencing token. */
    protected interface Venue
    {
        void send(long token, MutableDirectBuffer order);
    }

    /** A service of Aeron Cluster. */
    protected static class YourService extends ScriptedService
    {
        public YourService()
        {
        }
    }

    protected abstract void copy(RingNode from, RingNode to, LongPredicate isMoved);

    protected abstract void transferWithoutFee(MutableDirectBuffer command, int commandOffset);

    protected abstract void transferWithFee(MutableDirectBuffer command, int commandOffset);
}
