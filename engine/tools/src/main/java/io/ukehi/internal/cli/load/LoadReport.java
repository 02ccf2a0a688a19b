package io.ukehi.internal.cli.load;

import io.ukehi.internal.cli.common.Output;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.DataFormatException;
import org.HdrHistogram.Histogram;
import org.json.JSONArray;
import org.json.JSONObject;

/**
 * The result of a load, from one client or from several that ran at the same time. As JSON it is one object on one
 * line. Version 1 has the names of {@link #toJson()}; {@code histogram} is HdrHistogram's compressed form in Base64, in
 * nanoseconds. A later version may add names, and raises the number only if it changes one.
 *
 * @param work        what was measured.
 * @param runs        a random id for each client's run.
 * @param outstanding commands in flight in all clients; 0 in an open loop.
 * @param rate        commands due each second in all clients; 0 in a closed loop.
 * @param perSecond   answers a second.
 * @param unanswered  commands that were due and got no answer. The histogram lacks them.
 * @param stillShare  of the time in which the client's machine stood still, from 0 to 1; the highest of several
 *                    clients. NaN in a report of 0.3.0 or before.
 * @param histogram   latency in nanoseconds, from when a command was due.
 * @param timeline    what happened when.
 */
record LoadReport(
    Work work, List<String> runs, long outstanding, long rate, double perSecond, long unanswered, double stillShare,
    Histogram histogram, Timeline timeline)
{
    private static final int VERSION = 1;
    /** Rates may be added only if the clients loaded the cluster together for this share of their time. */
    private static final double LEAST_OVERLAP = 0.9;

    /**
     * What a load asks of which cluster.
     *
     * @param system    such as "ukehi".
     * @param cluster   tells one cluster of the system from another.
     * @param operation such as "puts".
     * @param length    of a command or value in bytes.
     */
    record Work(String system, String cluster, String operation, int length)
    {
    }

    /**
     * A measurement over time.
     *
     * @param beganMs        since the epoch, by the client's clock.
     * @param durationMs     of the measurement.
     * @param stepMs         length of each step.
     * @param highestNs      for each step, the highest latency of the commands that were due in it; 0 if none has one.
     * @param longestPauseNs longest time in which a client got no answer from any group.
     * @param leaderChanges  that a client saw.
     * @param firstIndex     in the first group's log, of the measured commands; 0 for reads and other systems.
     * @param lastIndex      of them.
     */
    record Timeline(
        long beganMs, long durationMs, long stepMs, List<Long> highestNs, long longestPauseNs, int leaderChanges,
        long firstIndex, long lastIndex)
    {
        private long endMs()
        {
            return beganMs + durationMs;
        }

        private boolean overlaps(final Timeline other)
        {
            final long sharedMs = Math.min(endMs(), other.endMs()) - Math.max(beganMs, other.beganMs);
            // Clients whose clocks differ believe that they ran together. The log knows better.
            final long sharedEntries = Math.min(lastIndex, other.lastIndex) - Math.max(firstIndex, other.firstIndex);
            return sharedMs >= LEAST_OVERLAP * Math.max(durationMs, other.durationMs) &&
                sharedEntries >= LEAST_OVERLAP * Math.max(lastIndex - firstIndex, other.lastIndex - other.firstIndex);
        }

        private Timeline plus(final Timeline other)
        {
            final long fromMs = Math.min(beganMs, other.beganMs);
            final long sumMs = Math.max(endMs(), other.endMs()) - fromMs;
            final long sumStepMs = Math.max(stepMs, other.stepMs);
            final long[] highest = new long[(int)Math.max(1, Math.ceilDiv(sumMs, sumStepMs))];
            for (final Timeline part : List.of(this, other))
            {
                for (int i = 0; i < part.highestNs.size(); i++)
                {
                    final long atMs = part.beganMs - fromMs + i * part.stepMs;
                    final int step = (int)Math.min(atMs / sumStepMs, highest.length - 1);
                    highest[step] = Math.max(highest[step], part.highestNs.get(i));
                }
            }
            return new Timeline(fromMs, sumMs, sumStepMs, Arrays.stream(highest).boxed().toList(),
                Math.max(longestPauseNs, other.longestPauseNs), Math.max(leaderChanges, other.leaderChanges),
                Math.min(firstIndex, other.firstIndex), Math.max(lastIndex, other.lastIndex));
        }
    }

    /** Adds the reports of clients that did the same work at the same time. The others stay as they are. */
    static List<LoadReport> merge(final List<LoadReport> reports)
    {
        final List<LoadReport> sums = new ArrayList<>();
        for (final LoadReport report : reports)
        {
            IntStream.range(0, sums.size())
                .filter(i -> sums.get(i).isLike(report) && sums.get(i).timeline.overlaps(report.timeline))
                .findFirst()
                .ifPresentOrElse(i -> sums.set(i, sums.get(i).plus(report)), () -> sums.add(report));
        }
        return sums;
    }

    /** Whether both did the same work in the same kind of loop. */
    boolean isLike(final LoadReport other)
    {
        return work.equals(other.work) && (0 == rate) == (0 == other.rate);
    }

    private LoadReport plus(final LoadReport other)
    {
        final Histogram sum = histogram.copy();
        sum.add(other.histogram);
        return new LoadReport(work, Stream.concat(runs.stream(), other.runs.stream()).toList(),
            outstanding + other.outstanding, rate + other.rate, perSecond + other.perSecond,
            unanswered + other.unanswered, Math.max(stillShare, other.stillShare), sum,
            timeline.plus(other.timeline));
    }

    /** For people, such as "ukehi: puts of 64 bytes, 1 in flight". */
    String title()
    {
        return title(work, outstanding, rate) + (runs.size() > 1 ? ", " + runs.size() + " clients" : "");
    }

    static String title(final Work work, final long outstanding, final long rate)
    {
        return work.system + ": " + work.operation + " of " + LoadTable.number(work.length) + " bytes, " +
            (0 == rate ? LoadTable.number(outstanding) + " in flight" : LoadTable.number(rate) + " a second");
    }

    Map<String, Object> toJson()
    {
        final ByteBuffer bytes = ByteBuffer.allocate(histogram.getNeededByteBufferCapacity());
        final int length = histogram.encodeIntoCompressedByteBuffer(bytes);
        return Output.object(
            "loadVersion", VERSION, "system", work.system, "cluster", work.cluster, "operation", work.operation,
            "length", work.length, "runs", runs, "outstanding", outstanding, "rate", rate,
            "perSecond", Math.round(perSecond * 10) / 10.0, "answered", histogram.getTotalCount(),
            "unanswered", unanswered, "p50Ns", histogram.getValueAtPercentile(50),
            "p90Ns", histogram.getValueAtPercentile(90), "p99Ns", histogram.getValueAtPercentile(99),
            "p999Ns", histogram.getValueAtPercentile(99.9), "p9999Ns", histogram.getValueAtPercentile(99.99),
            "maxNs", histogram.getMaxValue(), "longestPauseNs", timeline.longestPauseNs,
            "leaderChanges", timeline.leaderChanges, "beganMs", timeline.beganMs, "durationMs", timeline.durationMs,
            "firstIndex", timeline.firstIndex, "lastIndex", timeline.lastIndex,
            "stepMs", timeline.stepMs, "highestNs", timeline.highestNs,
            "stillShare", Double.isNaN(stillShare) ? null : Math.round(stillShare * 1e4) / 1e4,
            "histogram", Base64.getEncoder().encodeToString(Arrays.copyOf(bytes.array(), length)));
    }

    /** Throws a runtime exception, too, if the object is no report. */
    static LoadReport of(final JSONObject json) throws DataFormatException
    {
        if (VERSION != json.getInt("loadVersion"))
        {
            throw new DataFormatException("its version is " + json.getInt("loadVersion") + ", not " + VERSION);
        }
        if (json.getLong("stepMs") < 1 || json.getLong("durationMs") < 0)
        {
            throw new DataFormatException("its times are impossible");
        }
        final JSONArray runs = json.getJSONArray("runs");
        final JSONArray highest = json.getJSONArray("highestNs");
        return new LoadReport(
            new Work(json.getString("system"), json.getString("cluster"), json.getString("operation"),
                json.getInt("length")),
            IntStream.range(0, runs.length()).mapToObj(runs::getString).toList(),
            json.getLong("outstanding"), json.getLong("rate"), json.getDouble("perSecond"), json.getLong("unanswered"),
            json.optDouble("stillShare"),
            Histogram.decodeFromCompressedByteBuffer(
                ByteBuffer.wrap(Base64.getDecoder().decode(json.getString("histogram"))), LoadGenerator.LONGEST_NS),
            new Timeline(json.getLong("beganMs"), json.getLong("durationMs"), json.getLong("stepMs"),
                IntStream.range(0, highest.length()).mapToObj(highest::getLong).toList(),
                json.getLong("longestPauseNs"), json.getInt("leaderChanges"),
                json.getLong("firstIndex"), json.getLong("lastIndex")));
    }
}
