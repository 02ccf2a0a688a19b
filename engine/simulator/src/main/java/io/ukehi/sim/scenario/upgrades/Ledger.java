package io.ukehi.sim.scenario.upgrades;

import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.stepped.FinalCheck;
import io.ukehi.sim.stepped.Lineage;
import io.ukehi.statemachine.Callback;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.TableDigests;
import io.ukehi.table.BufferTable;
import io.ukehi.table.RefusedException;
import io.ukehi.table.TableMachine;
import java.util.BitSet;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The state machine of {@link Upgrades}. A command is one byte, its kind. Each command and each timer changes a table
 * before it may throw. The ledger also notes for the {@link UpgradeRules} what the engine has made it do.
 */
final class Ledger extends TableMachine
{
    static final int CALLS_TABLE = 1;
    static final int FEES_TABLE = 7;
    /** The kinds below this one may meet a bug. They are also the ids of the timers. */
    static final int RISKY_KINDS = 3;
    static final int PAY = 3;
    static final int SET_TIMERS = 4;
    static final int PLAIN = 5;
    /** Above all kinds that the callers draw. */
    static final int PUBLISH = 30;

    private static final long TOPIC = 1;
    private static final long SLOW_NS = 150_000;
    private static final long CAPACITY = 64 * 1024;

    /** Learns what the engine makes the ledger do. */
    interface Observer
    {
        default void check(final boolean isSo, final String rule, final long index)
        {
            Rule.check(isSo, rule, 0, index);
        }

        default void onCall(final long index, final int call)
        {
        }

        default void onSkipped(final long index, final int call)
        {
        }

        default void onShown(final String how)
        {
        }

        default void onDigest(final long digest)
        {
        }

        default void onFrozen()
        {
        }

        /** Returns the state that has a digest. */
        Lineage onLoaded(long digest);
    }

    final Release release;
    /** The calls that have thrown or were skipped, by their entries. */
    final TreeMap<Long, BitSet> failed = new TreeMap<>();
    Lineage state = Lineage.EMPTY;
    long loadedIndex;
    long appliedIndex;
    /** The last entry in which a call has thrown. */
    long thrownIndex;
    /** The time that digests have taken. */
    long workNs;

    private final BufferTable calls = table(CALLS_TABLE);
    private final BufferTable fees = table(FEES_TABLE);
    private final UnsafeBuffer row = new UnsafeBuffer(new byte[Long.BYTES]);
    private final UnsafeBuffer key = new UnsafeBuffer(new byte[1]);
    private final Observer rules;
    private long index;
    private int call;

    Ledger(final Release release, final Observer rules)
    {
        super(CAPACITY);
        this.release = release;
        this.rules = rules;
    }

    /** For the final check. */
    static FinalCheck.Program<Program> program(final Release release, final Chronicle chronicle)
    {
        return new FinalCheck.Program<>()
        {
            @Override
            public Program newMachine()
            {
                final Ledger[] ledger = new Ledger[1];
                ledger[0] = new Ledger(release, new Observer()
                {
                    /** A snapshot of the final check may have a state of which no member has taken a digest before. */
                    @Override
                    public void onFrozen()
                    {
                        chronicle.statesByDigest.put(ledger[0].stateDigest(), ledger[0].state);
                    }

                    @Override
                    public Lineage onLoaded(final long digest)
                    {
                        return chronicle.statesByDigest.get(digest);
                    }
                });
                return ledger[0].new Program();
            }

            @Override
            public long stateOf(final Program machine)
            {
                return machine.digestOfTables();
            }

            @Override
            public byte[] command()
            {
                return new byte[]{PLAIN};
            }
        };
    }

    @Override
    protected boolean failsAlone()
    {
        return Release.Mishap.STOPS != release.mishap();
    }

    @Override
    protected void apply(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        final int kind = buffer.getByte(offset);
        for (int id = 0; SET_TIMERS == kind && id < RISKY_KINDS; id++)
        {
            services().schedule(id, header.clusterTimeNs());
        }
        if (PUBLISH == kind)
        {
            services().publish(TOPIC, buffer, offset, length);
        }
        reply.put(new byte[release.words()]);
        book(header, kind);
    }

    @Override
    protected void applyTimer(final CommandHeader header, final long timerId)
    {
        book(header, (int)timerId);
    }

    private void book(final CommandHeader header, final int kind)
    {
        count(header);
        rules.onCall(index, call);
        final Lineage next = state.plus(index, call, PAY == kind ? release.feeAt(index) : 0);
        replace(calls, state.calls(), next.calls());
        if (PAY == kind)
        {
            replace(fees, state.fees(), next.fees());
        }
        if (0 != (release.bugs() >> kind & 1))
        {
            thrownIndex = index;
            noteFailure();
            if (Release.Mishap.ERROR == release.mishap())
            {
                throw new StackOverflowError("a planned bug");
            }
            throw new IllegalStateException("a planned bug");
        }
        state = next;
    }

    private void replace(final BufferTable table, final long expected, final long value)
    {
        row.putLong(0, 0);
        table.get(key, 0, 1, row, 0);
        rules.check(expected == row.getLong(0), "a call that has failed leaves no change", index);
        row.putLong(0, value);
        table.put(key, 0, 1, row, 0, Long.BYTES);
    }

    private void count(final CommandHeader header)
    {
        call = index == header.index() ? call + 1 : 0;
        index = header.index();
    }

    private void noteFailure()
    {
        failed.computeIfAbsent(index, ignore -> new BitSet()).set(call);
    }

    /** Whether this ledger has applied an entry itself since it last loaded a snapshot. */
    boolean hasApplied(final long entryIndex)
    {
        return loadedIndex < entryIndex && entryIndex <= appliedIndex;
    }

    @Override
    protected boolean query(
        final long atIndex, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        rules.onShown("answers a query");
        return true;
    }

    @Override
    protected void onRefused(
        final RefusedException refusal, final CommandHeader header, final DirectBuffer buffer, final int offset,
        final int length, final Reply reply)
    {
        rules.check(false, "the ledger has room for its two rows", header.index());
    }

    /** What the engine runs: the ledger with the digest of its release. */
    final class Program extends ForwardingStateMachine
    {
        Program()
        {
            super(Ledger.this);
        }

        long digestOfTables()
        {
            return Ledger.this.stateDigest();
        }

        @Override
        public void onSkipped(final CommandHeader header, final Callback callback, final long id)
        {
            count(header);
            noteFailure();
            rules.onSkipped(index, call);
            super.onSkipped(header, callback, id);
        }

        @Override
        public long stateDigest()
        {
            workNs += Release.Digest.SLOW == release.digest() ? SLOW_NS : 0;
            rules.onDigest(super.stateDigest());
            return Release.Digest.NONE == release.digest() ? 0 : super.stateDigest();
        }

        @Override
        public void tableDigests(final TableDigests digests)
        {
            if (Release.Digest.TABLES == release.digest())
            {
                super.tableDigests(digests);
            }
        }

        @Override
        public SnapshotTask onTakeSnapshot()
        {
            rules.onFrozen();
            return super.onTakeSnapshot();
        }

        @Override
        public SnapshotLoader onLoadSnapshot()
        {
            final SnapshotLoader loader = super.onLoadSnapshot();
            return new SnapshotLoader()
            {
                @Override
                public void onRecord(final DirectBuffer buffer, final int offset, final int length)
                {
                    loader.onRecord(buffer, offset, length);
                }

                @Override
                public void onEnd()
                {
                    loader.onEnd();
                    state = rules.onLoaded(Ledger.this.stateDigest());
                }
            };
        }
    }
}
