package io.ukehi;

import io.aeron.CommonContext;
import io.ukehi.internal.cli.trial.TrialCluster;
import io.ukehi.internal.os.OwnDirectory;
import io.ukehi.internal.os.Signals;
import io.ukehi.internal.shm.DriverDirectory;
import io.ukehi.log.Durability;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.UUID;

/** A {@link TrialCluster} on loopback whose killed members can start again at once, and which ends without waiting. */
public class ProcessCluster extends TrialCluster
{
    /** The drivers have a name of Ukehi's: what a killed test leaves in shared memory, the next node removes. */
    public ProcessCluster(final int size, final Path directory) throws IOException
    {
        super(size, directory, DriverDirectory.nameOf(CommonContext.getAeronDirectoryName(), "" + UUID.randomUUID()),
            Durability.BATCH, null);
    }

    @Override
    public void kill(final int id)
    {
        super.kill(id);
        OwnDirectory.delete(Path.of(aeronDirectory(id)));
    }

    /** Returns when the last thread of the member stands still. */
    @Override
    public void pause(final int id) throws IOException
    {
        try
        {
            Signals.pause(process(id));
        }
        catch (final InterruptedException ex)
        {
            throw new InterruptedIOException();
        }
    }

    @Override
    public void close()
    {
        killAll();
        super.close();
    }
}
