package io.ukehi.internal.client.link;

import static io.ukehi.Await.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.CommonContext;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.ukehi.internal.aeron.TestDrivers;
import io.ukehi.internal.shm.DriverCounters;
import io.ukehi.internal.shm.MemberDriver;
import java.io.File;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class DriverSignsTest
{
    private static final int MEMBER_ID = 5;
    /** More than pass between two listings. */
    private static final int LOOKS = 101;

    private final long clusterId = ThreadLocalRandom.current().nextLong(1000, Long.MAX_VALUE);
    private final String name =
        MemberDriver.directoryName(CommonContext.getAeronDirectoryName(), clusterId, 0, MEMBER_ID, Path.of("data"));

    private MediaDriver launch()
    {
        return MediaDriver.launch(TestDrivers.context(name).threadingMode(ThreadingMode.INVOKER));
    }

    private static void addMember(final MediaDriver driver, final long ofCluster)
    {
        driver.sharedAgentInvoker().invoke();
        driver.context().countersManager().allocate(
            "member", DriverCounters.MEMBER_TYPE_ID, key -> DriverCounters.putIds(key, ofCluster, 0, MEMBER_ID));
    }

    private static boolean seesChange(final DriverSigns signs)
    {
        boolean hasChanged = false;
        for (int i = 0; i < LOOKS; i++)
        {
            hasChanged |= signs.hasChanged();
        }
        return hasChanged;
    }

    @Test
    void shouldNoticeOnlyItsOwnMemberInADirectoryThatItHasNeverSeen()
    {
        try (DriverSigns signs = new DriverSigns(new DriverSearch(null, clusterId, 0), MEMBER_ID, null))
        {
            assertFalse(seesChange(signs));
            try (MediaDriver driver = launch())
            {
                addMember(driver, clusterId - 1);
                assertFalse(seesChange(signs));
                addMember(driver, clusterId);
                assertTrue(seesChange(signs));
            }
        }
    }

    @Test
    void shouldNoticeSoonThatAKnownMemberHasAnotherDirectory()
    {
        try (DriverSigns signs = new DriverSigns(new DriverSearch(null, clusterId, 0), MEMBER_ID, name + ".1"))
        {
            signs.hasChanged();
            try (MediaDriver driver = launch())
            {
                addMember(driver, clusterId);
                assertTrue(IntStream.range(0, 5).anyMatch(look -> signs.hasChanged()));
            }
        }
    }

    @Test
    void shouldNoticeADriverAndThenTheMemberInANamedDirectory()
    {
        try (DriverSigns signs = new DriverSigns(new DriverSearch(name, clusterId, 0), MEMBER_ID, null))
        {
            await(() -> !signs.hasChanged());
            try (MediaDriver driver = launch())
            {
                assertTrue(signs.hasChanged());
                driver.sharedAgentInvoker().invoke();
                // A directory that has just changed counts as changing for two seconds.
                assertTrue(new File(name).setLastModified(1_000_000));
                await(() -> !signs.hasChanged());
                addMember(driver, clusterId);
                assertTrue(signs.hasChanged());
                assertFalse(signs.hasChanged());
            }
        }
    }
}
