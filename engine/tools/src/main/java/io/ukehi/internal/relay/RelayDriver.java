package io.ukehi.internal.relay;

import io.aeron.Aeron;
import io.aeron.CncFileDescriptor;
import io.ukehi.codecs.relay.DetachReason;
import io.ukehi.internal.aeron.DriverOwner;
import io.ukehi.internal.aeron.DriverSettings;
import io.ukehi.internal.aeron.member.NodeDriver;
import io.ukehi.internal.events.EventLine;
import io.ukehi.internal.report.ErrorLog;
import io.ukehi.internal.shm.DriverDirectory;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemNanoClock;

/** The media driver of the programs. A member's code runs it, and opens it again when it is lost. */
final class RelayDriver implements AutoCloseable
{
    final Programs programs;

    private final Relay.Settings settings;
    private final RelayMemory memory;
    private final NodeDriver driver;
    private StreamClaim claim;
    /** The program that {@link #admits} was last asked about, and since when. */
    private Program applicant;
    private long applicantSinceNs;
    /** When the relay last had a program, or looked whether another could come. */
    private long roomKnownNs = System.nanoTime();

    RelayDriver(final Relay.Settings settings)
    {
        this.settings = settings;
        // The directory may be a volume of its own.
        final String inside = settings.directoryName() + "/" + CncFileDescriptor.CNC_FILE;
        memory = new RelayMemory(settings.termLength(), () -> DriverDirectory.usableLength(inside), settings.log());
        programs = new Programs(settings, memory);
        final DriverOwner owner = new DriverOwner(
            "relay", "the relay", "--aeron-dir", "add --external-driver", "leave out --external-driver", memory::fit);
        driver = new NodeDriver(
            DriverSettings.withoutNetwork(owner, settings.directoryName(), settings.isDriverExternal()), 0, null, 0,
            null, new ErrorLog(error -> settings.log().accept(EventLine.describe(error))), SystemNanoClock.INSTANCE);
        try
        {
            driver.open(this::onConnected, this::onLost);
        }
        catch (final Throwable ex)
        {
            close();
            throw ex;
        }
    }

    private void onConnected(final Aeron aeron)
    {
        claim = new StreamClaim(aeron, settings.streamId());
        programs.listen(aeron);
        settings.log().accept("reads stream " + settings.streamId() + " and writes stream " +
            (settings.streamId() + 1) + " in " + settings.directoryName());
    }

    private void onLost()
    {
        programs.detachAll(DetachReason.RELAY_STOPS,
            "the relay opens its media driver again: connect a new Aeron client, and attach again");
        CloseHelper.quietCloseAll(programs, claim);
    }

    /** Whether a program's streams have room. Otherwise the program has to wait, or is detached. */
    boolean admits(final Program program, final long nowNs)
    {
        if (settings.isDriverExternal())
        {
            return true;
        }
        applicantSinceNs = program == applicant ? applicantSinceNs : nowNs;
        applicant = program;
        final long length = programs.streamsLength(program);
        final RelayMemory.Verdict verdict = memory.admit(length, nowNs - applicantSinceNs);
        if (RelayMemory.Verdict.LAUNCH_AGAIN == verdict)
        {
            launchAgain();
        }
        else if (RelayMemory.Verdict.REFUSE == verdict)
        {
            final String text = memory.describeLack(length) + ". " + RelayMemory.ADVICE +
                ", or lower the term-length of the program's publications";
            settings.log().accept(text);
            program.detach(DetachReason.TOO_LONG, 0, text);
        }
        return RelayMemory.Verdict.SERVE == verdict;
    }

    int doWork(final boolean hasCluster, final long nowNs)
    {
        final int workCount = driver.doWork(nowNs);
        if (!driver.isOpen())
        {
            return workCount;
        }
        claim.renew(nowNs);
        keepRoomForNextProgram(nowNs);
        return workCount + programs.doWork(hasCluster);
    }

    private void keepRoomForNextProgram(final long nowNs)
    {
        if (null != programs.chosen())
        {
            roomKnownNs = nowNs;
        }
        else if (nowNs - roomKnownNs >= RelayMemory.REMOVAL_NS)
        {
            roomKnownNs = nowNs;
            if (memory.isUsedUp())
            {
                launchAgain();
            }
        }
    }

    private void launchAgain()
    {
        driver.giveUp(new IllegalStateException(
            "the streams of earlier programs leave too little shared memory. " + RelayMemory.ADVICE));
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(programs, claim, driver);
    }
}
