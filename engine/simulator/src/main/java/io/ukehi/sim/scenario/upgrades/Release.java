package io.ukehi.sim.scenario.upgrades;

import io.ukehi.sim.stepped.Lineage;

/**
 * One build of the {@link Ledger}.
 *
 * @param past  a state whose fees the build repeats, as if its own fee depended on a new state machine version.
 * @param fee   for all later commands.
 * @param words the length of its replies.
 * @param bugs  a bit for each kind of command or timer at which it throws.
 */
record Release(Lineage past, int fee, int words, int bugs, Mishap mishap, Digest digest)
{
    /** What a bug does. */
    enum Mishap
    {
        FAILS_ALONE, STOPS, ERROR
    }

    /** What the engine gets to see of the state. */
    enum Digest
    {
        TABLES, PLAIN, SLOW, NONE,
        /** The member has its checks switched off, so its reports are blank. */
        UNCHECKED
    }

    int feeAt(final long index)
    {
        final Lineage then = past.at(index);
        return then.index() == index ? then.fee() : fee;
    }

    Release withFee(final Lineage newPast, final int newFee)
    {
        return new Release(newPast, newFee, words, bugs, mishap, digest);
    }

    Release withWords(final int newWords)
    {
        return new Release(past, fee, newWords, bugs, mishap, digest);
    }

    Release withBugs(final int newBugs)
    {
        return new Release(past, fee, words, newBugs, mishap, digest);
    }

    Release withDigest(final Digest newDigest)
    {
        return new Release(past, fee, words, bugs, mishap, newDigest);
    }
}
