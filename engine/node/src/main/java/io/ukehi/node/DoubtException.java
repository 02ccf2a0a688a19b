package io.ukehi.node;

import io.ukehi.internal.log.DoubtFile;
import io.ukehi.internal.log.RecoveryReport;

/**
 * Says that this node may have lost entries that it had acknowledged. The node passes it to the error handler once at
 * its start, and never throws it. The node still follows a leader, and votes again once the leader has sent the missing
 * entries.
 */
public final class DoubtException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    DoubtException(final int memberId, final RecoveryReport recovery)
    {
        super(text(memberId, recovery), null, false, false);
    }

    private static String text(final int memberId, final RecoveryReport recovery)
    {
        final boolean isUnbounded = DoubtFile.UNBOUNDED == recovery.doubtfulTo();
        final StringBuilder text = new StringBuilder("member ").append(memberId)
            .append(" may have lost entries that it had acknowledged, ")
            .append(isUnbounded ? "an unknown number" : "up to entry " + recovery.doubtfulTo())
            .append(DoubtFile.Reason.UNFORCED_TAIL == recovery.doubtReason() ?
                ": the machine stopped, or its file system was mounted again, before they were synced to the disk. " :
                ": its log was damaged. ");
        if (null != recovery.fault())
        {
            text.append(recovery.fault()).append(". ");
        }
        if (!recovery.setAside().isEmpty())
        {
            text.append("The rest of the log is kept in ").append(recovery.setAside()).append(". ");
        }
        return text.append("It has entries up to ").append(recovery.lastIndex()).append(
            ", and does not vote or count in a majority until a leader has sent the missing ones. If half of the " +
            "members or more report this, no leader can be elected, and entries that only they had acknowledged may " +
            "be lost: start the other members first, and see \"ukehi recover-quorum\".")
            .toString();
    }
}
