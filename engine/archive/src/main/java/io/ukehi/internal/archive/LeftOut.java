package io.ukehi.internal.archive;

import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.Terms;
import io.ukehi.log.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.collections.LongHashSet;

/**
 * The commands of one line that a state lacks.
 *
 * @param commands    how many were found.
 * @param unreadCount the further entries that may be commands. They are missing, damaged, too many to read, or cannot
 *                    be compared.
 */
public record LeftOut(Timeline line, long commands, long unreadCount)
{
    /** A look at last month must not read all files since then. */
    private static final int MAX_ENTRIES = 250_000;
    private static final long MAX_LENGTH = 256L << 20;
    /** Spreads the tokens, which earlier releases may have repeated, before the time is added. */
    private static final long ODD_FACTOR = 0x9E3779B97F4A7C15L;

    /** What the state at the end of a range lacks of each line; nothing for a line whose commands it has. */
    public static List<LeftOut> by(final Range range, final List<Timeline> lines)
    {
        return lines.stream().map(line -> of(range, line)).filter(left -> left.commands + left.unreadCount > 0)
            .toList();
    }

    /** Sentences for a person, without their full stops. */
    public static List<String> describe(final Range range, final List<Timeline> lines)
    {
        final List<String> sentences = new ArrayList<>();
        by(range, lines).forEach(left -> sentences.add("this state leaves out " + left.count() + " of " +
            left.line.name() + left.advice(range, lines.size() > 1)));
        if (sentences.isEmpty())
        {
            sentences.add("this state has all recorded commands");
        }
        if (range.isAtLoss())
        {
            sentences.add(
                "this line may have lost what clients wrote between entry " + range.toIndex() + " and that time");
        }
        return sentences;
    }

    private String advice(final Range range, final boolean isOneOfSeveral)
    {
        final List<Recording> recordings = line.recordings();
        final boolean isAtEnd =
            line.name().equals(range.timeline().name()) && range.toIndex() == recordings.getLast().lastIndex();
        return recordings.isEmpty() || isAtEnd ? ", which has a gap: \"ukehi archive\" shows what can be reached" :
            ": to reach its end, use " + line.optionsFor(recordings.getLast().lastIndex(), isOneOfSeveral);
    }

    private String count()
    {
        return (0 == unreadCount ? "" : commands + " to ") + (commands + unreadCount) +
            (1 == commands && 0 == unreadCount ? " command" : " commands");
    }

    private static LeftOut of(final Range range, final Timeline line)
    {
        final long sharedIndex = Math.clamp(range.timeline().sharedIndex(line), 0, range.toIndex());
        if (mayHaveTwoLogs(lastInBoth(range.timeline(), line, Math.min(sharedIndex, line.lastIndex())), range, line))
        {
            return new LeftOut(line, 0, line.lastIndex());
        }
        // A recovery of the quorum names the branch at an entry known to be committed, and keeps later ones too.
        final LongHashSet kept = new LongHashSet();
        final long keptIndex = Math.max(sharedIndex, Math.min(range.toIndex(), line.lastIndex()));
        final long keptCount = visit(range.timeline(), sharedIndex, keptIndex, kept::add);
        final long[] commands = {0};
        final long readCount =
            visit(line, sharedIndex, line.lastIndex(), command -> commands[0] += kept.contains(command) ? 0 : 1);
        // Entries of the state that were not read may be the same commands, unless they lie beyond all compared ones.
        final boolean isCompared = keptCount >= MAX_ENTRIES && range.timeline().recordings().stream().anyMatch(
            recording -> recording.startIndex() <= sharedIndex && sharedIndex + MAX_ENTRIES <= recording.lastIndex());
        final long unsure = isCompared ? 0 : Math.min(commands[0], keptIndex - sharedIndex - keptCount);
        return new LeftOut(
            line, commands[0] - unsure, Math.max(0, line.lastIndex() - sharedIndex) - readCount + unsure);
    }

    /** The last entry up to an index that both lines have recorded; that index if there is none. */
    private static long lastInBoth(final Timeline one, final Timeline other, final long index)
    {
        for (final Recording ofOne : one.recordings().reversed())
        {
            for (final Recording ofOther : other.recordings().reversed())
            {
                final long last = Math.min(index, Math.min(ofOne.lastIndex(), ofOther.lastIndex()));
                if (last >= Math.max(ofOne.firstIndex(), ofOther.firstIndex()))
                {
                    return last;
                }
            }
        }
        return index;
    }

    /** A cluster that has lost entries and kept its identity has had two logs, and each line may continue another. */
    private static boolean mayHaveTwoLogs(final long index, final Range range, final Timeline other)
    {
        final Timeline one = range.timeline();
        try
        {
            // The count of commands may end before a junction.
            one.recordings().forEach(recording -> recording.checkJunctions(index, range.toIndex()));
            other.recordings().forEach(recording -> recording.checkJunctions(index, other.lastIndex()));
            final boolean isOwn = one.name().equals(other.name());
            return hasLossInGap(one, isOwn) || hasLossInGap(other, isOwn) || !isOwn &&
                Stream.of(one, other).flatMap(line -> line.recordings().stream())
                .filter(recording -> recording.firstIndex() <= index && index <= recording.lastIndex())
                .map(recording -> LastEntry.of(recording, index).timeNs()).distinct().count() > 1;
        }
        catch (final StorageException ignore)
        {
            return true;
        }
    }

    /** @param isBranchLeftOut whether a gap at a branch does not count, because the earlier history reports it. */
    private static boolean hasLossInGap(final Timeline line, final boolean isBranchLeftOut)
    {
        return IntStream.range(1, line.recordings().size()).anyMatch(i ->
        {
            final Recording before = line.recordings().get(i - 1);
            final Recording after = line.recordings().get(i);
            final long endIndex = line.sharedIndex(line.ownerOf(before.lastIndex()));
            return endIndex > (isBranchLeftOut ? after.firstIndex() : before.lastIndex()) && isLoss(
                LastEntry.of(before, before.lastIndex()).term(), LastEntry.of(after, after.firstIndex()).term());
        });
    }

    /** A term that falls belongs to a backup of the lost log, beside the archive of the log that has replaced it. */
    private static boolean isLoss(final long termBefore, final long termAfter)
    {
        return termAfter < termBefore || Terms.isSkip(termBefore, termAfter);
    }

    /** Passes on a number for each command that tells it from all others. Returns the number of entries read. */
    private static long visit(
        final Timeline line, final long afterIndex, final long toIndex, final LongConsumer onCommand)
    {
        final long[] count = {0};
        final long[] length = {0};
        for (final Recording recording : line.recordings())
        {
            final long lastIndex = Math.min(toIndex, recording.lastIndex());
            try
            {
                recording.startFor(afterIndex).forEach(lastIndex > afterIndex ? lastIndex : 0, entry ->
                {
                    if (entry.index() > afterIndex)
                    {
                        count[0]++;
                        length[0] += entry.bodyLength();
                        if (EntryType.isCommand(entry.type()))
                        {
                            onCommand.accept(entry.token() * ODD_FACTOR + entry.clusterTimeNs());
                        }
                    }
                    return count[0] < MAX_ENTRIES && length[0] < MAX_LENGTH;
                });
            }
            catch (final StorageException ignore)
            {
                // The state does not need this file, and its entries count as unread.
            }
        }
        return count[0];
    }
}
