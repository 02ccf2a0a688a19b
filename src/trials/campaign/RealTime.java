package campaign;

import io.ukehi.check.History;
import io.ukehi.check.LinearizabilityChecker;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Asks the checker of {@code ukehi chaos} whether the order of the steps agrees with the clients' clock. The bank's
 * step number is one register: each change sets it from the step before, and each read or refusal gets it.
 */
final class RealTime
{
    private static final long NO_END = History.NEVER - 1;

    private record Call(boolean isChange, long step, long beginUs, long endUs)
    {
    }

    private final List<Call> calls = new ArrayList<>();
    private final long lastStep;

    RealTime(final Lines lines, final Model model, final List<Line> refusals)
    {
        final Map<Long, Long> ends = new HashMap<>();
        lines.all("done").forEach(done -> ends.merge(done.at(1), done.at(2), Math::min));
        long latestBeginUs = 0;
        for (final Line item : model.items)
        {
            // No client begins a timer, but it cannot come before the steps that precede it.
            final Line op = model.ops.get(item.at(4));
            final long beginUs = null == op ? latestBeginUs : op.at(2);
            latestBeginUs = Math.max(latestBeginUs, beginUs);
            calls.add(new Call(true, item.at(3), beginUs, ends.getOrDefault(item.at(4), NO_END)));
        }
        for (final Line read : lines.all("read"))
        {
            final long ageUs = Calls.Read.STALE.name().equals(read.word(1)) ? Calls.STALE_AGE.toNanos() / 1000 : 0;
            calls.add(new Call(false, read.at(5), read.at(2) - ageUs, read.at(3)));
        }
        refusals.forEach(it -> calls.add(new Call(false, it.at(3), model.ops.get(it.at(1)).at(2), it.at(2))));
        calls.sort(Comparator.comparingLong(Call::beginUs));
        lastStep = calls.stream().mapToLong(Call::step).max().orElse(0);
    }

    boolean isLinearizable()
    {
        return isLinearizableUpTo(lastStep);
    }

    private boolean isLinearizableUpTo(final long step)
    {
        final History history = new History();
        for (final Call call : calls.stream().filter(it -> it.step <= step).toList())
        {
            final int op = call.isChange ?
                history.begin(0, 0, History.CAS, call.step, call.step - 1, call.beginUs) :
                history.begin(0, 0, History.GET, 0, 0, call.beginUs);
            history.end(op, History.COMMITTED, 0 == call.step ? History.NOT_FOUND : History.OK, call.step, call.endUs);
            history.seen(op, (int)call.step);
        }
        return LinearizabilityChecker.Verdict.LINEARIZABLE ==
            new LinearizabilityChecker(history, Integer.MAX_VALUE).check(1);
    }

    /** Searches for the first step that has no valid order, and names its calls. */
    @Override
    public String toString()
    {
        long low = 0;
        long high = lastStep;
        while (low < high)
        {
            final long middle = (low + high) / 2;
            if (isLinearizableUpTo(middle))
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }
        final long step = low;
        return "step " + step + " has " + calls.stream().filter(it -> it.step == step).limit(5).toList() +
            ", and the last call to begin before that step is " +
            calls.stream().filter(it -> it.step < step).reduce((first, second) -> second).orElse(null);
    }
}
