package io.ukehi.internal.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.checks.Accounts.Allowed;
import io.ukehi.internal.checks.Accounts.Forbidden;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.statemachine.ForwardingServices;
import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.StateMachine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A build meets a state that another build has stored: in its own directory, or in a snapshot from the leader. */
class ChangedRecordsTest extends ThreeMembers
{
    private static final int ACCOUNT = 7;

    private void beginWithAnAccount()
    {
        snapshots = SnapshotPolicy.BY_HAND.keeping(0, 0);
        begin(Allowed.FIRST.build::get);
        send(Accounts.command(ACCOUNT));
    }

    private void takeSnapshots()
    {
        all.stream().filter(member -> null != member.replica).forEach(member -> member.replica.takeSnapshot());
        run(500);
    }

    /** Fills segments until the snapshots let the members delete the beginning of their logs. */
    private void purgeLogs()
    {
        for (int i = 0; i < 1000; i++)
        {
            offer(Accounts.command(ACCOUNT + 1));
            run(1);
        }
        takeSnapshots();
        assertTrue(leader().replica.log().firstIndex() > 1, "a new member needs a snapshot");
    }

    private void assertReads(final Member member, final Allowed allowed)
    {
        final Accounts<?, ?, ?> machine = allowed.build.get();
        member.start(machine);
        run(1500);
        assertNull(member.failure);
        assertEquals(500, machine.balance(ACCOUNT));
        assertEquals(leader().replica.stateDigest(), member.replica.stateDigest());
    }

    private void assertRefused(final Member member, final StateMachine machine, final Forbidden forbidden)
    {
        member.start(machine);
        run(1500);
        member.assertStopped(forbidden.place, forbidden.change, "start the earlier build");
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefuseABuildThatWouldMisreadItsSnapshot(final Forbidden forbidden)
    {
        beginWithAnAccount();
        takeSnapshots();
        assertRefused(three, forbidden.build.get(), forbidden);
        assertFalse(three.hasTakenPart);
        assertReads(three, Allowed.FIRST);
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefuseABuildThatWouldMisreadAReceivedSnapshot(final Forbidden forbidden)
    {
        beginWithAnAccount();
        purgeLogs();
        three.loseDisk();
        assertRefused(three, forbidden.build.get(), forbidden);
        assertContains(three.failure.getMessage(), "the snapshot at index");
        assertReads(three, Allowed.FIRST);
    }

    @ParameterizedTest
    @EnumSource(names = {"INSERTED", "WIDER_KEY", "SWAPPED_COMMAND"})
    void shouldNameTheComponentWhenTheStateIsOnlyInTheLog(final Forbidden forbidden)
    {
        beginWithAnAccount();
        assertRefused(three, forbidden.build.get(), forbidden);
        assertReads(three, Allowed.FIRST);
    }

    @ParameterizedTest
    @EnumSource(names = {"INSERTED", "SWAPPED_COMMAND"})
    void shouldKeepNoDescriptionOfAStateThatNoCheckHasConfirmed(final Forbidden forbidden)
    {
        begin(Allowed.FIRST.build.get(), Allowed.FIRST.build.get(), forbidden.build.get());
        send(Accounts.command(ACCOUNT));
        run(3000);
        three.assertStopped("differs");
        assertReads(three, Allowed.FIRST);
    }

    @ParameterizedTest
    @EnumSource
    void shouldLetAnAllowedBuildLoadSendAndReceiveSnapshotsAndTheEarlierBuildReturn(final Allowed allowed)
    {
        beginWithAnAccount();
        takeSnapshots();
        assertReads(three, allowed);
        purgeLogs();
        two.loseDisk();
        assertReads(two, allowed);

        one.replica.raft().transferLeadership(3);
        run(500);
        assertEquals(three, leader());
        one.loseDisk();
        assertReads(one, Allowed.FIRST);
        assertReads(two, Allowed.FIRST);
    }

    /** The rows of the faulty build have the right bytes, so no check can tell that its description is wrong. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLetTheOperatorOverruleAWrongDescriptionUntilTheNextSnapshot(final boolean hasSnapshot)
    {
        begin(Allowed.FIRST.build.get(), Allowed.FIRST.build.get(),
            Accounts.withRow(new Accounts.Swapped(Accounts.Status.OPEN, 500, 70), Accounts.Swapped::balance));
        send(Accounts.command(ACCOUNT));
        if (hasSnapshot)
        {
            takeSnapshots();
            send(Accounts.command(ACCOUNT));
        }
        three.start(Allowed.FIRST.build.get());
        three.accept = three.failure.getMessage().replaceAll(".*ukehi.check.accept=", "");
        assertReads(three, Allowed.FIRST);

        assertRefused(three, Forbidden.SWAPPED.build.get(), Forbidden.SWAPPED);
        three.accept = null;
        assertReads(three, Allowed.FIRST);
    }

    @Test
    void shouldRefuseAMisreadingBuildWhenOnlyALaterDifferenceIsAccepted()
    {
        beginWithAnAccount();
        takeSnapshots();
        final long index = three.replica.snapshotIndex();
        three.accept = (index + 1) + "-" + (index + 9);
        assertRefused(three, Forbidden.SWAPPED.build.get(), Forbidden.SWAPPED);
        three.assertStopped("ukehi.check.accept=" + index + "-" + (index + 9));
    }

    @Test
    void shouldRefuseABuildThatCannotDecodeALoggedCommandWhenChecksAreOff()
    {
        all.forEach(member -> member.intervalNs = 0);
        beginWithAnAccount();
        three.start(Accounts.withShorterCommand());
        run(1500);
        three.assertStopped("The command of entry", "ShorterOpen.branch was removed", "start the earlier build");
        assertReads(three, Allowed.FIRST);

        takeSnapshots();
        final Accounts<?, ?, ?> shorter = Accounts.withShorterCommand();
        three.start(shorter);
        run(1500);
        assertNull(three.failure, "the snapshot has replaced the command");
        assertEquals(500, shorter.balance(ACCOUNT));
    }

    @Test
    void shouldStartWhenAClientHasSentAMalformedCommand()
    {
        beginWithAnAccount();
        send("no command");
        assertReads(three, Allowed.RENAMED);
    }

    @Test
    void shouldReplaceASnapshotWithoutADescriptionOnlyWhenTheDiskHasRoom()
    {
        begin(() -> new Wrapper(Allowed.FIRST.build.get()));
        send(Accounts.command(ACCOUNT));
        takeSnapshots();
        final long index = three.replica.snapshotIndex();
        all.forEach(Member::stop);
        three.leaveFree(three.store.newest().contentLength());
        restartAll(Allowed.FIRST.build::get);
        assertTrue(two.replica.snapshotIndex() > index);
        for (int i = 0; i < 30_000; i++)
        {
            run(1);
            assertEquals(-1, three.replica.snapshotTakenBytes());
        }
        three.leaveFree(1 << 30);
        run(3000);
        assertTrue(three.replica.snapshotIndex() > index);
    }

    @Test
    void shouldAllowOtherRowsWhenASnapshotHasTheTableEmpty()
    {
        beginWithAnAccount();
        send(Accounts.command(-ACCOUNT));
        takeSnapshots();
        restartAll(Forbidden.INSERTED.build::get);
        send(Accounts.command(ACCOUNT));
        all.forEach(member -> assertNull(member.failure));

        three.start(Allowed.FIRST.build.get());
        three.assertStopped("values of table 1", "Account.balance moved");
    }

    @Test
    void shouldProtectAMachineWhoseWrapperReplacesTheServicesAndHidesTheDigest()
    {
        begin(new Wrapper(Allowed.FIRST.build.get()), new Wrapper(Allowed.FIRST.build.get()),
            new Wrapper(Allowed.RENAMED.build.get()));
        send(Accounts.command(ACCOUNT));
        takeSnapshots();
        assertNotEquals(0, three.replica.snapshotIndex());
        assertTrue(one.store.newest().isSame(three.store.newest()), "the members compare these bytes");
        assertRefused(two, new Wrapper(Forbidden.INSERTED.build.get()), Forbidden.INSERTED);
    }

    private static final class Wrapper extends ForwardingStateMachine
    {
        Wrapper(final StateMachine wrapped)
        {
            super(wrapped);
        }

        @Override
        public void onStart(final Services services)
        {
            super.onStart(new ForwardingServices(services));
        }

        @Override
        public long stateDigest()
        {
            return 0;
        }
    }
}
