package io.ukehi.benchmarks.survey;

import static io.ukehi.benchmarks.survey.Floor.Step.COMMIT;
import static io.ukehi.benchmarks.survey.Floor.Step.CONFIRM;
import static io.ukehi.benchmarks.survey.Floor.Step.IN;
import static io.ukehi.benchmarks.survey.Floor.Step.JVM;
import static io.ukehi.benchmarks.survey.Floor.Step.OUT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ukehi.client.UkehiClient;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvCodec;
import io.ukehi.kv.KvEntry;
import io.ukehi.kv.KvReplyDecoder;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.kv.KvStatus;
import io.ukehi.kv.KvTransaction;
import io.ukehi.kv.KvWatchListener;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The store through its clients and the command line. */
final class StoreRows
{
    private static final Floor WRITE = Floor.of(IN, COMMIT);
    private static final Floor READ = Floor.of(CONFIRM, OUT);
    private static final int MAX_KEYS = 10_000;
    /** The most bytes in the values of a row's keys. */
    private static final int MAX_STATE = 4 << 20;
    private static final int VALUE_LENGTH = 64;
    private static final int VERIFIED_COUNT = 32;

    private final Rows rows;
    private final Inputs inputs;
    private final Members members;

    private StoreRows(final Rows rows, final Members members)
    {
        this.rows = rows;
        this.members = members;
        inputs = rows.inputs;
    }

    static void measure(final Rows rows) throws Exception
    {
        try (Members members = new Members(rows, id -> new KvStateMachine()))
        {
            final StoreRows store = new StoreRows(rows, members);
            store.measureClients();
            store.measureCommandLine();
        }
    }

    /** The watch comes last, because it makes each later write slower. */
    private void measureClients() throws IOException
    {
        rows.load("put/udp", WRITE, Shape.COMMANDS, () -> new Puts("offered/"));
        rows.load("put/KvClient", WRITE, Shape.SINGLE, () -> new Writes("put/", false));
        rows.load("transaction/KvClient", WRITE, Shape.SINGLE, () -> new Writes("transaction/", true));
        rows.load("get/KvClient", READ, Shape.SINGLE, Gets::new);
        rows.load("scan/KvClient", READ, List.of(new Shape(1, 1 << 10), new Shape(1, 512 << 10)), Scans::new);
        rows.load("watch/KvClient", Floor.of(IN, COMMIT, OUT), Shape.COMMANDS, WatchedPuts::new);
    }

    private void measureCommandLine() throws Exception
    {
        final Cli cli = new Cli(rows);
        final String endpoints = members.endpoints;
        for (final int length : List.of(VALUE_LENGTH, 1000 << 10))
        {
            final Shape shape = new Shape(1, length);
            final String key = inputs.key(length);
            final String value = inputs.string(length, length);
            Files.writeString(cli.input, value);
            rows.job("put/cli/" + shape, Floor.of(JVM, IN, COMMIT), length, () ->
            {
                withStore(store -> store.put(key, "old"));
                final long tookNs = cli.run("put", "-e", endpoints, key, "-");
                Load.require(value.equals(withStore(store -> store.get(key))), "the store has another value");
                return tookNs;
            });
            rows.job("get/cli/" + shape, Floor.of(JVM, CONFIRM, OUT), length, () ->
            {
                withStore(store -> store.put(key, value));
                final long tookNs = cli.run("get", "-e", endpoints, key);
                Load.require(value.equals(cli.output().strip()), "it has printed another value");
                return tookNs;
            });
        }
        for (final int count : List.of(1, 50_000))
        {
            for (final String command : List.of("scan", "watch", "tail"))
            {
                final String prefix = command + count + "/";
                rows.job(command + "/cli/" + new Shape(count, VALUE_LENGTH), Floor.of(JVM, OUT),
                    (long)count * VALUE_LENGTH, () -> list(cli, command, prefix, count));
            }
        }
    }

    /** Stores rows, and lets a command print them. A scan sorts them by their keys. */
    private long list(final Cli cli, final String command, final String prefix, final int count) throws Exception
    {
        if ("watch".equals(command))
        {
            // The store keeps its changes only from the first watch on.
            new WatchedPuts().close();
        }
        final long firstIndex = fill(prefix, count, VALUE_LENGTH);
        final String endpoints = members.endpoints;
        final long tookNs = switch (command)
        {
            case "scan" -> cli.run(command, "-e", endpoints, "--limit=0", prefix);
            case "watch" ->
                cli.run(command, "-e", endpoints, "--from", firstIndex, "--count", count, "--prefix", prefix);
            default -> cli.run(command, "-e", endpoints, "--from", firstIndex, "--count", count);
        };
        final int[] numbers = "scan".equals(command) ? inputs.inKeyOrder(count) : IntStream.range(0, count).toArray();
        cli.checkLines(count, (i, line) ->
            line.endsWith(prefix + inputs.key(numbers[i]) + "\t" + inputs.string(numbers[i], VALUE_LENGTH)));
        return tookNs;
    }

    /** Row n gets input n. Returns the index of the first put. */
    private long fill(final String prefix, final int count, final int length)
    {
        try (Puts puts = new Puts(prefix))
        {
            puts.length = length;
            puts.keys = keysOf(prefix, count);
            puts.run(Math.min(4096, BareCluster.MAX_BATCH_LENGTH / length), count, Long.MAX_VALUE / 2);
            return puts.firstVersion;
        }
    }

    private byte[][] keysOf(final String prefix, final int count)
    {
        return IntStream.range(0, count).mapToObj(i -> (prefix + inputs.key(i)).getBytes(ISO_8859_1))
            .toArray(byte[][]::new);
    }

    private <T> T withStore(final Function<KvClient, T> call)
    {
        try (UkehiClient client = UkehiClient.connect(members.udp()))
        {
            return call.apply(new KvClient(client));
        }
    }

    /** Puts through {@link UkehiClient#offer}. Operation n writes input n to the next one of the keys. */
    private class Puts extends ClientLoad
    {
        final KvClient store = new KvClient(client);
        final String prefix;
        byte[][] keys;
        long firstVersion;

        private final UnsafeBuffer key = new UnsafeBuffer();
        private final UnsafeBuffer command = new UnsafeBuffer(new byte[KvCodec.MAX_COMMAND_LENGTH]);
        private final KvReplyDecoder reply = new KvReplyDecoder();

        Puts(final String prefix)
        {
            super(rows.inputs, UkehiClient.connect(members.udp()));
            this.prefix = prefix;
        }

        @Override
        void prepare(final int inputLength)
        {
            super.prepare(inputLength);
            keys = keysOf(prefix, Math.min(MAX_KEYS, MAX_STATE / length));
        }

        final int rowOf(final long number)
        {
            return (int)(number % keys.length);
        }

        @Override
        protected long offer()
        {
            key.wrap(keys[rowOf(sentCount)]);
            return client.offer(
                command, 0, KvCodec.encodePut(command, 0, key, 0, key.capacity(), inputs.text, offset(), length));
        }

        @Override
        void onCommitted(final DirectBuffer buffer, final int offset, final int replyLength)
        {
            require(reply.wrap(buffer, offset, replyLength) && KvStatus.OK == reply.status(), "a put was refused");
            firstVersion = 0 == endedCount++ ? reply.version() : firstVersion;
        }

        /** Reads the newest values. */
        @Override
        void verify()
        {
            for (long number = sentCount - VERIFIED_COUNT; number < sentCount; number++)
            {
                check(number, store.get(keys[rowOf(number)]));
            }
        }
    }

    /** A put ends when its reply has come, and a watch of the same client has got the change. */
    private final class WatchedPuts extends Puts implements KvWatchListener
    {
        private long changeCount;
        private long repliedCount;

        WatchedPuts()
        {
            super("watched/");
            store.watchPrefix(prefix, 0, this);
        }

        @Override
        public void onPut(final KvEntry entry)
        {
            require(Arrays.equals(keys[rowOf(changeCount)], entry.key()), "the watch has got another key");
            check(changeCount++, entry.value());
        }

        @Override
        public void onDelete(final byte[] key, final long revision)
        {
            throw new IllegalStateException("the watch has got a deletion");
        }

        @Override
        void receive()
        {
            endedCount = repliedCount;
            super.receive();
            repliedCount = endedCount;
            endedCount = Math.min(repliedCount, changeCount);
        }
    }

    /** Calls of the {@link KvClient}, which wait. */
    private abstract class Calls extends Puts
    {
        Calls(final String prefix)
        {
            super(prefix);
        }

        abstract void call(int row);

        @Override
        protected final long offer()
        {
            call(rowOf(sentCount));
            return 1;
        }

        @Override
        final void receive()
        {
            endedCount = sentCount;
        }
    }

    private final class Writes extends Calls
    {
        private final boolean isTransaction;

        Writes(final String prefix, final boolean isTransaction)
        {
            super(prefix);
            this.isTransaction = isTransaction;
        }

        @Override
        void call(final int row)
        {
            require(isTransaction ?
                store.commit(new KvTransaction().ifAbsent(prefix).put(keys[row], next())).isDone() :
                store.put(keys[row], next()) > 0, "a write was refused");
        }
    }

    /** Each read checks its answer, so nothing is left to verify. */
    private abstract class Reads extends Calls
    {
        Reads(final String prefix)
        {
            super(prefix);
        }

        @Override
        final void verify()
        {
        }
    }

    private final class Gets extends Reads
    {
        Gets()
        {
            super("got/");
        }

        @Override
        void prepare(final int inputLength)
        {
            super.prepare(inputLength);
            fill(prefix, keys.length, length);
        }

        @Override
        void call(final int row)
        {
            check(row, store.get(keys[row]));
        }
    }

    /** Each scan gets as many rows as have the load's length in their values. */
    private final class Scans extends Reads
    {
        private final int[] order = inputs.inKeyOrder(MAX_KEYS);

        Scans()
        {
            super("scanned/");
            fill(prefix, MAX_KEYS, VALUE_LENGTH);
        }

        @Override
        void prepare(final int inputLength)
        {
            length = inputLength;
            keys = keysOf(prefix, MAX_KEYS);
        }

        @Override
        void call(final int row)
        {
            final int count = length / VALUE_LENGTH;
            final int first = row % (MAX_KEYS - count);
            final List<KvEntry> entries = store.scan(keys[order[first]], null, null, count);
            require(count == entries.size(), "a scan lacks rows");
            for (int i = 0; i < count; i++)
            {
                final byte[] value = entries.get(i).value();
                inputs.check(order[first + i], VALUE_LENGTH, new UnsafeBuffer(value), 0, value.length);
            }
        }
    }
}
