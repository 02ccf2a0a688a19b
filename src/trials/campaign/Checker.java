package campaign;

import static campaign.Lines.FIRST_NUMBERED_OP;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks a {@link Journal} against the {@link Model}. If the journal is right, {@link Tampering} then shows that these
 * checks can fail with it. Arguments: the journal's file, and how often the clients were killed.
 */
final class Checker
{
    /** A command with an unknown outcome may be applied or not, so many of them would let a faulty cluster pass. */
    private static final int MOST_UNKNOWN_PERCENT = 2;

    final Findings findings = new Findings();

    private final Lines lines;
    private final Model model;

    Checker(final Lines lines, final int kills)
    {
        this.lines = lines;
        lines.all("wrong").forEach(line -> findings.check(false, "client", line));
        final boolean isComplete =
            findings.check(!lines.all("end").isEmpty(), "incomplete", "the clients could not read the final lists");
        model = isComplete ? new Model(lines, findings) : null;
        if (isComplete)
        {
            final List<Line> refusals = lines.all("refused").stream()
                .filter(it -> findings.check(it.word(3).matches("\\d+"), "wrong refusal", it)).toList();
            checkCoverage(kills);
            checkReplies();
            checkDenials(refusals);
            checkSender();
            checkReads();
            checkMessages();
            final RealTime realTime = new RealTime(lines, model, refusals);
            findings.check(realTime.isLinearizable(), "not linearizable", realTime);
        }
    }

    public static void main(final String[] args) throws IOException
    {
        final Lines lines = Lines.parse(Files.readString(Path.of(args[0])));
        final int kills = Integer.parseInt(args[1]);
        final Checker checker = new Checker(lines, kills);
        checker.findings.print();
        final boolean isGood = checker.findings.isEmpty() && new Tampering(lines, checker.model, kills).isAllNoticed();
        System.out.printf("commands=%d acknowledged=%d inherited=%d unknown=%d reads=%d timers=%d stall_ms=%d%n",
            countOps(lines, "op"), countOps(lines, "done"), countOps(lines, "inherited"), countOps(lines, "unknown"),
            lines.all("read").size(), lines.all("message").size(),
            lines.all("stall").stream().mapToLong(it -> it.at(2) / 1000).max().orElse(0));
        System.exit(isGood ? 0 : 1);
    }

    private static long countOps(final Lines lines, final String kind)
    {
        return lines.all(kind).stream().map(it -> it.at(1)).distinct().count();
    }

    /** Killed clients must not leave the other checks with less to check. */
    private void checkCoverage(final int kills)
    {
        final int starts = lines.all("start").size();
        findings.check(starts == kills + 1, "journal of a process lost", starts + " starts for " + kills + " kills");
        lines.openOps().forEach(op -> findings.check(false, "left open", op));
        final long unknown = countOps(lines, "unknown");
        findings.check(100 * unknown <= MOST_UNKNOWN_PERCENT * (long)model.ops.size(), "too many unknown outcomes",
            unknown + " of " + model.ops.size());
        for (final Calls.Read kind : Calls.Read.values())
        {
            findings.check(lines.all("read").stream().anyMatch(it -> kind.name().equals(it.word(1))), "no read", kind);
        }
    }

    private void checkReplies()
    {
        final TreeMap<Long, Line> byStep = new TreeMap<>();
        for (final Line done : lines.all("done"))
        {
            final Long step = model.stepOf.get(done.at(1));
            if (findings.check(null != step, "acknowledged write lost", done))
            {
                final Model.Account account = model.account(model.ops.get(done.at(1)).at(4), step);
                findings.check(step == done.at(3) && account.equals(Model.Account.of(done, 4)), "wrong reply", done);
                final Line other = byStep.put(step, done);
                findings.check(
                    null == other || other.at(7) == done.at(7) && other.at(8) == done.at(8), "wrong repetition", done);
            }
        }
        Line before = null;
        for (final Line done : byStep.values())
        {
            findings.check(
                null == before || before.at(7) < done.at(7) && Long.compareUnsigned(before.at(8), done.at(8)) < 0,
                "index or token falls", done);
            before = done;
        }
    }

    private void checkDenials(final List<Line> refusals)
    {
        for (final Line refused : refusals)
        {
            final Line op = model.ops.get(refused.at(1));
            final long step = refused.at(3);
            final boolean isRight = "release".equals(op.word(3)) ?
                model.stepOf.getOrDefault(op.at(5), Long.MAX_VALUE) > step ||
                model.endOfHold.getOrDefault(op.at(5), Long.MAX_VALUE) <= step :
                model.account(op.at(4), step).balance() < op.at(6);
            findings.check(isRight, "wrong refusal", refused);
        }
        for (final String kind : List.of("refused", "never"))
        {
            lines.all(kind).forEach(it ->
                findings.check(!model.stepOf.containsKey(it.at(1)), "applied after a no", it));
        }
        lines.all("final").forEach(it ->
            findings.check(model.stepOf.getOrDefault(it.at(1), 0L) <= it.at(2), "applied after a final read", it));
    }

    private void checkSender()
    {
        final TreeMap<Long, Long> lastByTime = new TreeMap<>(Map.of(0L, FIRST_NUMBERED_OP));
        lines.all("done").stream().filter(it -> it.at(1) > FIRST_NUMBERED_OP)
            .forEach(it -> lastByTime.put(it.at(2), it.at(1)));
        for (final Line resumed : lines.all("resumed"))
        {
            final long op = resumed.at(1);
            findings.check(op >= lastByTime.floorEntry(resumed.at(2)).getValue(), "sender goes back", resumed);
            findings.check(FIRST_NUMBERED_OP == op || model.stepOf.containsKey(op), "acknowledged write lost", resumed);
        }
    }

    private void checkReads()
    {
        for (final Line read : lines.all("read"))
        {
            findings.check(Bank.KEYS * Bank.OPENING_BALANCE == read.at(9), "money", read);
            findings.check(read.at(5) <= model.items.size() &&
                model.account(read.at(4), read.at(5)).equals(Model.Account.of(read, 6)), "wrong read", read);
        }
    }

    /** The members keep all messages of a run, so the subscriber may miss none. */
    private void checkMessages()
    {
        final List<Line> messages = lines.all("message");
        messages.forEach(message -> findings.check(message.at(2) >= 0, "timer early", message));
        findings.check(model.expiries.equals(messages.stream().map(it -> it.at(1)).toList()), "messages",
            messages.size() + " messages for " + model.expiries.size() + " timers, missed " + lines.all("missed"));
    }
}
