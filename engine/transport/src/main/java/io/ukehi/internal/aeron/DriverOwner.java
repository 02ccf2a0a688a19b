package io.ukehi.internal.aeron;

import io.aeron.driver.MediaDriver;
import java.util.function.Consumer;

/**
 * What differs between a member and a relay that run a media driver: their words in messages, and their budgets.
 *
 * @param kind             such as "member".
 * @param name             such as "member 1".
 * @param directorySetting the setting that names the driver's directory.
 * @param toExternal       tells the operator how to choose an external driver.
 * @param toOwn            tells the operator how to choose a driver in this process.
 * @param budget           fits each new driver's streams to the room in its directory; null for a member, whose room
 *                         {@link SharedMemory} checks.
 */
public record DriverOwner(
    String kind, String name, String directorySetting, String toExternal, String toOwn,
    Consumer<MediaDriver.Context> budget)
{
    static DriverOwner member(final int id)
    {
        return new DriverOwner("member", "member " + id, "ukehi.aeron.dir", "set ukehi.driver.mode = EXTERNAL",
            "set ukehi.driver.mode=EMBEDDED", null);
    }

    /** Only a member's driver is open to Ukehi's clients, and to other users. */
    public boolean isMember()
    {
        return null == budget;
    }
}
