package io.ukehi.table;

import io.ukehi.internal.bounded.Memory;
import io.ukehi.internal.observe.CommandParts;
import io.ukehi.internal.observe.Lookahead;
import io.ukehi.internal.table.RowCache;
import io.ukehi.internal.table.RowKey;
import java.util.Arrays;
import org.agrona.DirectBuffer;

/**
 * Learns of which parts of its commands a machine makes its keys, and fetches those rows for the upcoming commands. The
 * machine declares nothing. While it applies a sample, this class notes each key that it looks for:
 * <ul>
 *   <li>If a key is a sequence of the command's parts, their places and its table become a new <b>plan</b>.</li>
 *   <li>A plan that has foreseen a key gains points, and one that has not loses one. Only a plan that a second sample
 *   has confirmed is used, because a part may equal a key by chance.</li>
 * </ul>
 * A wrong guess costs time, and has no other effect. Allocates nothing after the first sample.
 */
final class RowLookahead implements Lookahead
{
    private static final int MAX_PLANS = 64;
    private static final int MAX_PLAN_PARTS = 16;
    /** Of one sample. Plans for its first keys also foresee those of the later elements of a collection. */
    private static final int MAX_LEARNT_KEYS = 8;
    private static final int MAX_NOTED_KEYS = 64;
    /** A fetch that was in vain costs about a fourth of what a right one saves. */
    private static final int GAIN = 4;
    private static final int FIRST_POINTS = 2;
    private static final int MAX_POINTS = 4 * GAIN;
    private static final int CREDIT_OF_SAMPLE = 128;
    private static final int MAX_CREDIT = 32 * CommandParts.MAX_PARTS;
    private static final int NONE = -1;

    private static final class Plan
    {
        final int[] places = new int[MAX_PLAN_PARTS];
        int count;
        /** The last of these places within a collection, or else the last of all. Each of its parts makes a key. */
        int mainPlace;
        Rows table;
        /** 0 for a plan that is free. */
        int points;
        /** The next plan with the same main place. */
        Plan next;
        boolean hasGuessed;
        boolean hasHit;
    }

    /** A key that the sample has looked for. */
    private static final class Sought
    {
        Rows table;
        long hash;
        boolean isForeseen;
        /** Null for all but the first ones. */
        RowKey key;
    }

    CommandParts parts = new ByteParts();

    private final RowCache cache;
    private final RowKey key = new RowKey();
    /** The command that is split, or the sample while that is applied. */
    private final byte[] command = new byte[CommandParts.MAX_COMMAND_LENGTH + Long.BYTES];
    private int commandLength;
    /** The place of each part of that command, and for each place its latest part so far or else its first. */
    private int[] places;
    private int[] nearestParts;

    private Plan[] plans;
    /** The first of the plans with each main place. */
    private Plan[] byMainPlace;
    /** The places of the confirmed plans, as {@link CommandParts#split} takes them. */
    private int[] wanted = {NONE};

    private boolean isSampling;
    private Sought[] sought;
    private int soughtCount;
    /** The parts that learning may still compare. A machine whose keys cannot be foreseen would pay for it for ever. */
    private int credit = MAX_CREDIT;

    RowLookahead(final RowCache cache)
    {
        this.cache = cache;
    }

    @Override
    public boolean isWorthwhile()
    {
        return cache.isWorthFetching();
    }

    @Override
    public void onUpcoming(final DirectBuffer buffer, final int offset, final int length)
    {
        if (NONE != wanted[0])
        {
            copy(buffer, offset, length);
            guess(parts.split(command, commandLength, wanted, places));
        }
    }

    @Override
    public int fetch()
    {
        return cache.fetch();
    }

    private void copy(final DirectBuffer buffer, final int offset, final int length)
    {
        commandLength = Math.min(length, CommandParts.MAX_COMMAND_LENGTH);
        Memory.read(buffer, offset, command, 0, commandLength);
    }

    /** Makes the keys that the plans foresee for the command. Those of a sample are judged, and all others wanted. */
    private void guess(final int partCount)
    {
        for (int part = partCount - 1; part >= 0; part--)
        {
            nearestParts[places[part]] = part;
        }
        for (int part = 0; part < partCount; part++)
        {
            nearestParts[places[part]] = part;
            for (Plan plan = byMainPlace[places[part]]; null != plan; plan = plan.next)
            {
                if ((isSampling || plan.points > FIRST_POINTS) && makeKey(plan, partCount))
                {
                    onGuess(plan, key.hash(plan.table.hashFactor));
                }
            }
        }
    }

    /** Returns false if the command lacks a part, or the key would be too long. */
    private boolean makeKey(final Plan plan, final int partCount)
    {
        int length = 0;
        for (int i = 0; i < plan.count && length >= 0; i++)
        {
            final int place = plan.places[i];
            final int part = nearestParts[place];
            length = part >= partCount || place != places[part] ?
                -1 : parts.putIntoKey(command, part, place, key.bytes(), length);
        }
        key.length(Math.max(0, length));
        return length >= 0;
    }

    private void onGuess(final Plan plan, final long hash)
    {
        if (!isSampling)
        {
            cache.want(hash);
            return;
        }
        plan.hasGuessed = true;
        for (int i = 0; i < soughtCount; i++)
        {
            // Of two plans that always foresee the same key, the second one gets no points.
            if (hash == sought[i].hash && !sought[i].isForeseen)
            {
                sought[i].isForeseen = true;
                plan.hasHit = true;
            }
        }
    }

    @Override
    public void beginSample(final DirectBuffer buffer, final int offset, final int length)
    {
        if (null == plans)
        {
            allocate();
        }
        copy(buffer, offset, length);
        soughtCount = 0;
        isSampling = true;
    }

    private void allocate()
    {
        places = new int[CommandParts.MAX_PARTS];
        nearestParts = new int[CommandParts.MAX_PARTS];
        byMainPlace = new Plan[CommandParts.MAX_PARTS];
        wanted = new int[CommandParts.MAX_PARTS + 1];
        wanted[0] = NONE;
        plans = new Plan[MAX_PLANS];
        Arrays.setAll(plans, i -> new Plan());
        sought = new Sought[MAX_NOTED_KEYS];
        Arrays.setAll(sought, i -> new Sought());
        for (int i = 0; i < MAX_LEARNT_KEYS; i++)
        {
            sought[i].key = new RowKey();
        }
    }

    /** Whether the present command is a sample, of whose keys none may be left out. */
    boolean isSampling()
    {
        return isSampling;
    }

    /** The machine looks for a key. */
    void onSearch(final Rows table, final RowKey searched, final long hash)
    {
        if (isSampling)
        {
            note(table, searched, hash);
        }
    }

    private void note(final Rows table, final RowKey searched, final long hash)
    {
        for (int i = 0; i < soughtCount; i++)
        {
            if (hash == sought[i].hash)
            {
                return;
            }
        }
        if (soughtCount < MAX_NOTED_KEYS && searched.length() <= key.bytes().length - Long.BYTES)
        {
            final Sought next = sought[soughtCount++];
            next.table = table;
            next.hash = hash;
            next.isForeseen = false;
            if (null != next.key)
            {
                next.key.set(searched.buffer(), 0, searched.length());
            }
        }
    }

    @Override
    public void endSample()
    {
        // A command that was repeated or malformed says nothing about the plans.
        if (soughtCount > 0)
        {
            final int partCount = parts.split(command, commandLength, null, places);
            guess(partCount);
            boolean hasChanged = judgePlans();
            credit = Math.min(MAX_CREDIT, credit + CREDIT_OF_SAMPLE);
            for (int i = 0; i < Math.min(soughtCount, MAX_LEARNT_KEYS) && credit > 0; i++)
            {
                hasChanged |= !sought[i].isForeseen && learn(sought[i], partCount);
            }
            if (hasChanged)
            {
                indexPlans();
            }
        }
        isSampling = false;
    }

    /** Returns whether a plan was confirmed, or has lost its confirmation or its last point. */
    private boolean judgePlans()
    {
        boolean hasChanged = false;
        for (final Plan plan : plans)
        {
            if (plan.hasGuessed)
            {
                final boolean wasConfirmed = plan.points > FIRST_POINTS;
                plan.points = plan.hasHit ? Math.min(MAX_POINTS, plan.points + GAIN) : plan.points - 1;
                hasChanged |= 0 == plan.points || wasConfirmed != plan.points > FIRST_POINTS;
                plan.hasGuessed = false;
                plan.hasHit = false;
            }
        }
        return hasChanged;
    }

    /** Makes a plan for a key, and returns whether that was possible. */
    private boolean learn(final Sought found, final int partCount)
    {
        final Plan plan = freePlan();
        if (null == plan || 0 == found.key.length())
        {
            return false;
        }
        plan.count = 0;
        int part = NONE;
        int mainRank = NONE;
        for (int at = 0; at < found.key.length(); at += lengthAt(found.key, at, part))
        {
            part = longestPartAt(found.key, at, part + 1, partCount);
            if (NONE == part || MAX_PLAN_PARTS == plan.count)
            {
                return false;
            }
            plan.places[plan.count++] = places[part];
            mainRank = Math.max(mainRank, part + (parts.isRepeated(places[part]) ? partCount : 0));
        }
        plan.mainPlace = places[mainRank % partCount];
        plan.table = found.table;
        plan.points = FIRST_POINTS;
        return true;
    }

    private Plan freePlan()
    {
        for (final Plan plan : plans)
        {
            if (0 == plan.points)
            {
                return plan;
            }
        }
        return null;
    }

    /** The parts of a key usually follow each other in the command, so the first from a given part on wins a tie. */
    private int longestPartAt(final RowKey whole, final int at, final int fromPart, final int partCount)
    {
        credit -= partCount;
        int longest = NONE;
        int longestLength = 0;
        for (int i = 0; i < partCount; i++)
        {
            final int part = (fromPart + i) % partCount;
            final int length = lengthAt(whole, at, part);
            if (length > longestLength)
            {
                longest = part;
                longestLength = length;
            }
        }
        return longest;
    }

    /** The length of a part if a key has it at an index; otherwise 0. */
    private int lengthAt(final RowKey whole, final int at, final int part)
    {
        final int length = parts.putIntoKey(command, part, places[part], key.bytes(), 0);
        return length > 0 && length <= whole.length() - at &&
            Arrays.equals(key.bytes(), 0, length, whole.bytes(), at, at + length) ? length : 0;
    }

    private void indexPlans()
    {
        Arrays.fill(byMainPlace, null);
        // The array of nearest parts marks the wanted places meanwhile. Any content is valid for its own job.
        Arrays.fill(nearestParts, 0);
        for (int i = MAX_PLANS - 1; i >= 0; i--)
        {
            final Plan plan = plans[i];
            if (plan.points > 0)
            {
                plan.next = byMainPlace[plan.mainPlace];
                byMainPlace[plan.mainPlace] = plan;
            }
            for (int k = 0; k < plan.count && plan.points > FIRST_POINTS; k++)
            {
                nearestParts[plan.places[k]] = 1;
            }
        }
        int count = 0;
        for (int place = 0; place < CommandParts.MAX_PARTS; place++)
        {
            wanted[count] = place;
            count += nearestParts[place];
        }
        wanted[count] = NONE;
    }
}
