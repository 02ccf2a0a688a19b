package io.ukehi.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.log.AddressFile;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.log.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where members are reached whose log does not know yet. */
class AddressOverridesTest
{
    private static final Configuration BEFORE = Configuration.of(
        new int[]{1, 2}, new int[]{3}, Map.of(1, "a:1:2", 2, "b:1:2", 3, "c:1:2"));

    @TempDir
    private Path directory;

    private final AddressOverrides overrides =
        AddressOverrides.of(BEFORE, 10, Map.of(1, "x:1:2", 2, "b:1:2", 9, "z:1:2"));

    @Test
    void shouldHoldForAllThatTheLogHeldAndForWhatCarriesTheOldAddressAlong()
    {
        assertEquals(Map.of(1, "x:1:2", 2, "b:1:2", 3, "c:1:2"), overrides.endpoints(BEFORE, 10));
        // The log is truncated, and an earlier configuration is in force again, from before another move.
        assertEquals("x:1:2", overrides.endpoints(BEFORE.plusVoter(1, "older:1:2"), 7).get(1));
        // A leader notes a log's id, or makes a silent voter a learner.
        assertEquals("x:1:2", overrides.endpoints(BEFORE.withLogId(2, 77), 11).get(1));
        assertEquals("x:1:2", overrides.endpoints(BEFORE.minus(3), 12).get(1));
    }

    @Test
    void shouldGiveWayWhenALaterConfigurationKnowsAnotherAddress()
    {
        assertEquals("new:1:2", overrides.endpoints(BEFORE.plusVoter(1, "new:1:2"), 11).get(1));
        assertEquals("new:1:2", overrides.endpoints(BEFORE.plusVoter(2, "new:1:2"), 11).get(2));
    }

    @Test
    void shouldCorrectTheAddressesAndNothingElse()
    {
        final AddressOverrides all = AddressOverrides.of(BEFORE, 10, Map.of(1, "x:1:2", 3, "y:1:2"));
        final Configuration corrected = all.correct(BEFORE.withLogId(1, 5).withLogId(3, 6), 11);
        assertEquals(Configuration.of(new int[]{1, 2}, new int[]{3}, Map.of(1, "x:1:2", 2, "b:1:2", 3, "y:1:2"))
            .withLogId(1, 5).withLogId(3, 6), corrected);
        assertSame(corrected, all.correct(corrected, 12));
        assertTrue(all.isKnownTo(corrected, 12));
        assertFalse(all.isKnownTo(BEFORE, 11));
        assertTrue(AddressOverrides.of(BEFORE, 10, Map.of(1, "a:1:2")).isEmpty());
    }

    @Test
    void shouldLeaveAMemberAloneThatIsToVoteAgainOnceItIsBack()
    {
        final UnsafeBuffer encoded = new UnsafeBuffer(new byte[BEFORE.encodedLength()]);
        BEFORE.encode(encoded, 0);
        // The flags of the last member, before the length and the 5 characters of its endpoint.
        encoded.putByte(encoded.capacity() - 5 - Short.BYTES - 1, (byte)1);
        final Configuration demoted = Configuration.decode(encoded, 0, encoded.capacity());
        assertTrue(demoted.isDemoted(3));
        final AddressOverrides all = AddressOverrides.of(demoted, 10, Map.of(1, "x:1:2", 3, "y:1:2"));
        final Configuration corrected = all.correct(demoted, 10);
        assertEquals("x:1:2", corrected.endpoint(1));
        assertTrue(corrected.isDemoted(3));
        assertFalse(all.isKnownTo(corrected, 11), "it is still reached elsewhere");
    }

    @Test
    void shouldBeThereAgainWhenTheNodeStartsAnew() throws IOException
    {
        try (FileStorage storage = FileStorage.open(directory))
        {
            assertTrue(AddressOverrides.load(storage).isEmpty());
            overrides.store(storage);
            assertEquals("x:1:2", AddressOverrides.load(storage).endpoints(BEFORE, 10).get(1));
            assertEquals("new:1:2",
                AddressOverrides.load(storage).endpoints(BEFORE.plusVoter(1, "new:1:2"), 11).get(1));

            // Killed while the next ones were written: those before count.
            Files.write(directory.resolve("addresses.new"), new byte[4096]);
            assertEquals("x:1:2", AddressOverrides.load(storage).endpoints(BEFORE, 10).get(1));

            AddressOverrides.of(BEFORE, 10, Map.of()).store(storage);
            assertTrue(AddressOverrides.load(storage).isEmpty());
        }
    }

    @Test
    void shouldTakeAsManyMembersAsThereMayBe()
    {
        final int[] voters = {1, 2, 3, 4, 5, 6, 7};
        final int[] learners = new int[Configuration.MAX_LEARNERS];
        final Map<Integer, String> before = new HashMap<>();
        final Map<Integer, String> after = new HashMap<>();
        for (int id = 1; id <= voters.length + learners.length; id++)
        {
            before.put(id, "ukehi-" + id + ".ukehi.production.svc.cluster.local:9001:9101");
            after.put(id, "10.11." + id + "." + (id * 37 % 256) + ":9001:9101");
            if (id > voters.length)
            {
                learners[id - voters.length - 1] = id;
            }
        }
        final Configuration large = Configuration.of(voters, learners, before);
        try (FileStorage storage = FileStorage.open(directory))
        {
            AddressOverrides.of(large, 10, after).store(storage);
            assertEquals(after, AddressOverrides.load(storage).endpoints(large, 10));
        }
    }

    @Test
    void shouldSayWhatToDoWhenTheFileIsDamaged() throws IOException
    {
        try (FileStorage storage = FileStorage.open(directory))
        {
            overrides.store(storage);
            final Path file = directory.resolve(AddressFile.FILE_NAME);
            final byte[] bytes = Files.readAllBytes(file);
            bytes[40]++;
            Files.write(file, bytes);
            assertEquals("x:1:2", AddressOverrides.load(storage).endpoints(BEFORE, 10).get(1), "of the other copy");
            bytes[512 + 40]++;
            Files.write(file, bytes);
            final String message =
                assertThrows(StorageException.class, () -> AddressOverrides.load(storage)).getMessage();
            assertTrue(message.contains("members readdress"), message);
        }
    }
}
