package io.ukehi.sim.scenario.upgrades;

import io.ukehi.internal.checks.EntryRange;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.stepped.Lineage;
import io.ukehi.sim.stepped.SteppedMember;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rolls releases out and back in {@link Upgrades}, and does what the message of a stopped member advises. */
final class UpgradeOperator
{
    private static final Pattern SKIP = Pattern.compile("ukehi\\.skip\\.entry=(\\S+)");
    private static final Pattern ACCEPT = Pattern.compile("ukehi\\.check\\.accept=(\\S+)");
    private static final int ALL_BUGS = (1 << Ledger.RISKY_KINDS) - 1;
    private static final int NEW_VALUE = 9;

    private final Upgrades world;
    private final SimRandom random;
    private final Release first;
    private final List<Release> releases = new ArrayList<>();
    /** In what the releases differ. A fee shows in no reply, so releases without a digest differ only in that. */
    private final boolean hasOtherDigests;
    private final boolean hasOtherBugs;
    private boolean hasOtherFees;
    private boolean hasOtherWords;
    private Release target;
    private int turn;
    /** Whether a member that stops stays down. */
    private boolean isWatching;

    UpgradeOperator(final Upgrades world, final SimRandom random)
    {
        this.world = world;
        this.random = random;
        hasOtherDigests = 0 == random.nextInt(6);
        hasOtherBugs = !hasOtherDigests && random.nextBoolean();
        hasOtherFees = !hasOtherDigests && random.nextBoolean();
        hasOtherWords = !hasOtherDigests && 0 == random.nextInt(3);

        final Release.Mishap mishap = Release.Mishap.values()[Math.max(0, random.between(-8, 2))];
        final int bugs = Release.Mishap.FAILS_ALONE == mishap ? random.nextInt(ALL_BUGS + 1) : 1;
        final Release.Digest[] digests = Release.Digest.values();
        first = new Release(Lineage.EMPTY, 1, 1, bugs, mishap, digests[Math.max(0, random.between(-1, 2))]);
        releases.add(first);
        for (int i = random.between(2, 3); i > 1; i--)
        {
            releases.add(first.withFee(Lineage.EMPTY, hasOtherFees ? i : 1).withWords(hasOtherWords ? i : 1)
                .withBugs(!hasOtherBugs ? bugs : random.nextBoolean() ? 0 : random.nextInt(ALL_BUGS + 1))
                .withDigest(hasOtherDigests ? digests[2 == i ? random.between(3, 4) : 2] : first.digest()));
        }
        target = releases.getLast();
        for (final UpgradeMember member : world.members)
        {
            member.release = 0 == random.nextInt(3) ? anyRelease() : first;
            // Settings that are left over from another cluster must have no effect.
            member.accepted = random.nextBoolean() ? EntryRange.NONE : new EntryRange(1, 1);
            member.skipped = random.between(10, 40) + ".0-00000000";
        }
    }

    boolean mayStatesDiffer()
    {
        return hasOtherFees || hasOtherBugs;
    }

    boolean hasEqualDigests()
    {
        return !hasOtherDigests;
    }

    boolean mayRepliesDiffer()
    {
        return hasOtherWords;
    }

    private Release anyRelease()
    {
        return releases.get(random.nextInt(releases.size()));
    }

    /** Takes the next step of a rolling upgrade, or begins another one. */
    void roll()
    {
        if (0 == random.nextInt(4))
        {
            final Release next = anyRelease();
            target = random.nextBoolean() ? next : next.withFee(world.chronicle.result.state(), next.fee());
        }
        restart(world.members.get(turn++ % world.members.size()), target);
    }

    private void restart(final UpgradeMember member, final Release release)
    {
        member.end(false, world.isCalm ? 0 : random.nextLong(1 + random.nextLong(4 * UpgradeMember.ELECTION_MAX_NS)));
        member.release = release;
    }

    void onStopped(final UpgradeMember member)
    {
        final Matcher skip = SKIP.matcher(member.stopMessage);
        if (isWatching)
        {
            member.end(false, SteppedMember.NEVER);
        }
        else if (skip.find())
        {
            member.rules.check(!member.skipped.contains(skip.group(1)), "the advised setting passes over the call", 0);
            member.skipped += "," + skip.group(1);
            restart(member, member.release);
        }
        else if (member.stopMessage.contains("Start it again"))
        {
            restart(member, member.release);
        }
        else
        {
            // The "earlier build" is one that does what this member's log records.
            final Chronicle.Finding result = member.rules.newestResult();
            member.skipped = "";
            restart(member, corrected(null == result ? world.chronicle.result : result));
        }
    }

    private Release corrected(final Chronicle.Finding result)
    {
        return first.withFee(result.state(), 1).withBugs(hasOtherBugs ? 0 : first.bugs());
    }

    /** Starts all members with the same build and without settings, as the message about a dispute advises. */
    void unify()
    {
        for (final UpgradeMember member : world.members)
        {
            member.skipped = "";
            restart(member, corrected(world.chronicle.result));
        }
    }

    /**
     * Makes one more change in a healthy cluster, where its outcome is certain. Returns a running member with the
     * recorded state.
     */
    UpgradeMember tryLastRelease()
    {
        final UpgradeMember member = world.members.get(random.nextInt(world.members.size()));
        final Release release = corrected(world.chronicle.result);
        final int choice = random.nextInt(3);
        isWatching = true;
        // New words would stop the member at a result without a digest.
        if (0 == choice && world.members.size() > 1 && !hasOtherDigests)
        {
            changeWords(member, release);
        }
        else if (1 == choice && world.members.size() > 2)
        {
            changeFee(member, release);
        }
        else if (world.members.stream().allMatch(other -> 0 == other.replica.snapshotIndex()) &&
            SnapshotPolicy.BY_HAND == world.snapshots)
        {
            changePast(release);
        }
        final UpgradeMember model = world.members.get(member.id % world.members.size());
        world.await(() -> model.rules.ledger.state.isSame(world.chronicle.result.state()), "a member is up to date");
        return model;
    }

    private void changeWords(final UpgradeMember member, final Release release)
    {
        hasOtherWords = true;
        restart(member, release.withWords(NEW_VALUE));
        world.settle(Ledger.PLAIN);
        world.settle(Ledger.PLAIN);
        world.await(() -> member.hasReportedReplies, "other replies are reported");
    }

    private void changeFee(final UpgradeMember member, final Release release)
    {
        hasOtherFees = true;
        restart(member, release.withFee(release.past(), NEW_VALUE));
        world.settle(Ledger.PLAIN);
        world.callers.send(Ledger.PAY);
        world.await(() -> null != member.stopMessage, "a member with another state stops");
        final long index = member.rules.ledger.state.index();
        member.rules.check(Release.Digest.TABLES != release.digest() ||
            member.stopMessage.contains("begins with entry " + index + "."),
            "running members name the command (" + member.stopMessage + ")", index);
    }

    private void changePast(final Release release)
    {
        hasOtherFees = true;
        final Release changed = release.withFee(Lineage.EMPTY, NEW_VALUE);
        world.members.forEach(member -> restart(member, changed));
        world.await(() -> world.members.stream().allMatch(member -> null != member.stopMessage),
            "a release that changes the past stops");

        final Matcher advice = ACCEPT.matcher(world.members.getFirst().stopMessage);
        Rule.check(advice.find(), "the message tells how to accept a difference", 1, 0);
        world.chronicle.isRewritten = true;
        for (final EntryRange range : List.of(EntryRange.parse(advice.group(1)), EntryRange.NONE))
        {
            for (final UpgradeMember member : world.members)
            {
                member.accepted = range;
                restart(member, changed);
            }
            world.settle(Ledger.PAY);
            world.await(() -> world.members.stream().allMatch(member -> member.replica.snapshotIndex() >= range.to()),
                "a snapshot follows an accepted difference");
        }
    }
}
