package io.ukehi.internal.offline;

import io.ukehi.internal.records.IdentityFile;
import io.ukehi.internal.storage.FileStorage;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code ukehi members readdress DIR MEMBERS}: for a cluster whose machines all restarted with new addresses. */
@Command(
    name = "readdress",
    description = "Tells a stopped member the new addresses of all members, if so many have moved that no leader " +
        "can be elected. Changes its data directory, but not the log. Run it for each member; you may repeat it. If " +
        "a leader can be elected, use \"ukehi members add\".",
    mixinStandardHelpOptions = true)
public final class ReaddressCommand implements Callable<Integer>
{
    @Mixin
    private StoppedMember member;

    @Parameters(
        index = "1",
        paramLabel = "MEMBERS",
        description = "All members, as in ukehi.members: ID=HOST:PEERPORT:CLIENTPORT, separated by commas.")
    private String members;

    @Override
    public Integer call() throws IOException
    {
        try (FileStorage storage = member.open())
        {
            final IdentityFile.Identity owner = WalReader.inspect(storage).identity();
            if (null == owner)
            {
                throw new IllegalStateException(member.directory() + " does not name its member: its file \"" +
                    IdentityFile.FILE_NAME + "\" is damaged");
            }
            final MemberReaddressing readdressing = prepare(storage, owner);
            for (final int id : readdressing.members())
            {
                final String before = readdressing.before(id);
                final String after = readdressing.after(id);
                System.out.println("member " + id + ": " + before + (before.equals(after) ? "" : " -> " + after));
            }
            if (!member.isAgreedTo())
            {
                return 1;
            }
            readdressing.store();
            member.output().print("Member " + owner.memberId() + " uses these addresses from its next start. It " +
                "listens at its own address in ukehi.members, or at ukehi.listen.host. Do the same for the others.",
                "memberId", owner.memberId(), "isChanged", true);
            return 0;
        }
    }

    private MemberReaddressing prepare(final FileStorage storage, final IdentityFile.Identity owner)
    {
        try
        {
            return MemberReaddressing.prepare(member.directory(), storage, owner, members);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new IllegalStateException("that cannot be:\n  " + ex.getMessage());
        }
    }
}
