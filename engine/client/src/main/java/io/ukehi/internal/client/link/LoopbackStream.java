package io.ukehi.internal.client.link;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.logbuffer.BlockHandler;
import io.ukehi.internal.aeron.driver.ClientDriver;
import io.ukehi.internal.thread.Rehearsal;
import java.util.SplittableRandom;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sends datagrams to itself, through a media driver of its own. A client beside the leader uses only IPC, so its JVM
 * would otherwise compile the code for UDP right after a failover.
 */
final class LoopbackStream implements Rehearsal.Scene
{
    private static final String CHANNEL = "aeron:udp?endpoint=";
    private static final int STREAM_ID = 1;
    /** Several datagrams, which the driver sends together. */
    private static final int LONG_LENGTH = 4096;
    private static final int SHORT_LENGTH = 256;

    private final SplittableRandom random = new SplittableRandom(1);
    /** No client reads blocks, so the calls with which it reads its fragments get no further target. */
    private final BlockHandler ignoring = (buffer, offset, length, sessionId, termId) -> {};
    private UnsafeBuffer message;
    private ClientDriver driver;
    private Aeron aeron;
    private Subscription in;
    private ExclusivePublication out;

    @Override
    public Rehearsal.Need need()
    {
        return Rehearsal.Need.NOW;
    }

    @Override
    public boolean play()
    {
        if (null == driver)
        {
            message = new UnsafeBuffer(new byte[LONG_LENGTH]);
            driver = new ClientDriver(null, true);
            aeron = Aeron.connect(driver.launch().errorHandler(error -> {}));
            in = aeron.addSubscription(CHANNEL + "localhost:0", STREAM_ID);
        }
        if (null == out && null != in.resolvedEndpoint())
        {
            out = aeron.addExclusivePublication(CHANNEL + in.resolvedEndpoint() + "|term-length=256k", STREAM_ID);
        }
        if (null != out)
        {
            out.offer(message, 0, 1 + random.nextInt(0 == random.nextInt(16) ? LONG_LENGTH : SHORT_LENGTH));
        }
        driver.doWork();
        aeron.conductorAgentInvoker().invoke();
        return in.blockPoll(ignoring, 2 * LONG_LENGTH) > 0;
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(aeron, driver);
    }
}
