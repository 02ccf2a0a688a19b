package io.ukehi.internal.os;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlatformTest
{
    @Test
    void shouldHaveNoLimitOnLinuxWithAnOrdinaryFileSystem()
    {
        assertEquals(List.of(), Platform.limits("Linux", "ext4", true));
    }

    @ParameterizedTest
    @CsvSource({
        "Windows 11, NTFS, true, only for development", "Mac OS X, apfs, true, only for development",
        "Linux, btrfs, true, copies on write", "Linux, zfs, true, copies on write", "Linux, xfs, false, no boot id"})
    void shouldNameWhatItCannotPromise(
        final String system, final String fileSystem, final boolean isCrashClear, final String limit)
    {
        final List<String> limits = Platform.limits(system, fileSystem, isCrashClear);

        assertTrue(1 == limits.size() && limits.getFirst().contains(limit), limits::toString);
    }
}
