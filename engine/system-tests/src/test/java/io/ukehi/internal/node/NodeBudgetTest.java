package io.ukehi.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.aeron.SharedMemory;
import io.ukehi.internal.replica.Room;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.node.NodeContext;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeBudgetTest
{
    private static final long MIB = 1024 * 1024;

    private final NodeContext context =
        new NodeContext().memberId(1).dataDirectory(Path.of("unused")).stateMachine(new KvStateMachine(64 * MIB))
        .members("1=localhost:9001:9101,2=localhost:9002:9102,3=localhost:9003:9103").conclude();

    private NodeBudget budget(final long heapMib, final long memoryMib, final long sharedMib)
    {
        return new NodeBudget(
            context, new NodeBudget.Machine(heapMib * MIB, memoryMib * MIB, sharedMib * MIB, Long.MAX_VALUE));
    }

    private static void assertOneWarning(final NodeBudget budget, final String part)
    {
        assertEquals(1, budget.warnings().size(), budget.warnings()::toString);
        assertTrue(budget.warnings().getFirst().contains(part), budget.warnings()::toString);
    }

    @ParameterizedTest
    @CsvSource({"128, 1", "256, 1", "512, 1", "512, 4", "4096, 1", "4096, 16", "65536, 1"})
    void shouldServeAllClientsWithinTheHeapByDefault(final long heapMib, final int groups)
    {
        context.groups(groups);
        final NodeBudget budget = budget(heapMib, 1 << 20, 1 << 19);
        assertEquals(List.of(), budget.warnings());
        assertEquals(context.sessionLimit(), budget.clients);
        assertTrue(groups * budget.heapLength() < heapMib * MIB);
    }

    @Test
    void shouldServeAThousandClientsWithTheDefaultHeap()
    {
        context.sessionLimit(1_000);
        assertEquals(List.of(), budget(512, 8_192, 640).warnings());
    }

    @Test
    void shouldLeaveTheMembersTheirSharedMemory()
    {
        assertTrue(budget(512, 8_192, 512).streamsLength + context.sharedMemoryLength() - SharedMemory.CLIENTS_LENGTH <
            512 * MIB);
    }

    @Test
    void shouldGoByTheSettingForSharedMemory()
    {
        context.sharedMemoryLimit(300 * MIB);
        assertTrue(budget(512, 8_192, 4_096).describe().get(3).startsWith("shared memory: 300 MiB"));
    }

    @Test
    void shouldNameThatSettingIfItIsTooHighOrTooLow()
    {
        context.sharedMemoryLimit(2_048 * MIB);
        assertOneWarning(budget(512, 8_192, 512), "512 MiB are free");
        context.sharedMemoryLimit(512);
        assertOneWarning(budget(512, 8_192, 512), "1 client instead of 128. Raise ukehi.shared.memory.limit from 512");
    }

    @Test
    void shouldTakeFewerClientsAndNameWhatIsShort()
    {
        context.sessionLimit(1_000);
        assertOneWarning(budget(256, 8_192, 4_096), "more heap");
        assertOneWarning(budget(512, 8_192, 256), "more shared memory");
    }

    @Test
    void shouldWarnOfASmallContainerAndOfSettingsThatExceedTheHeap()
    {
        assertOneWarning(budget(512, 256, 4_096), "its machine or container has 256 MiB");
        context.timerLimit(10_000_000);
        assertOneWarning(budget(512, 1 << 20, 4_096), "Raise -Xmx");
    }

    @ParameterizedTest
    @CsvSource({"1024, 1, 32", "2048, 1, 128", "8192, 1, 512", "8100, 1, 512", "24000, 1, 2048", "24000, 4, 512",
        "4000000, 1, 2048"})
    void shouldGiveRequestKeysTheMemoryThatIsLeft(final long memoryMib, final int groups, final long keysMib)
    {
        context.groups(groups);
        final NodeBudget budget = budget(512, memoryMib, 512);
        assertEquals(keysMib * MIB, budget.room.keys());
        assertTrue(memoryMib < 2048 || budget.totalLength() <= memoryMib * MIB);

        context.keysLimit(MIB);
        assertEquals(MIB, budget(512, memoryMib, 512).room.keys());
    }

    @ParameterizedTest
    @CsvSource({"64, 512", "2048, 512", "3040, 256"})
    void shouldLowerTheKeysForALargerStateOnlyIfTheMemoryDoesNotHoldBoth(final long stateMib, final long leastKeysMib)
    {
        context.stateMachine(new KvStateMachine(stateMib * MIB));
        final NodeBudget budget = budget(512, 8_192, 4_096);

        assertTrue(budget.room.keys() >= leastKeysMib * MIB * 7 / 8, budget.describe()::toString);
        assertEquals(List.of(), budget.warnings());
    }

    @Test
    void shouldPlanTheSameCapacitiesWhateverSharedMemoryIsFree()
    {
        context.sessionLimit(1_000);
        assertEquals(budget(512, 8_192, 4_096).room, budget(512, 8_192, 200).room);
    }

    @Test
    void shouldLeaveTheStreamsTheMemoryThatTheUserHasGivenThem()
    {
        context.sharedMemoryLimit(6_800 * MIB);
        assertEquals(List.of(), budget(512, 8_192, 8_192).warnings());
    }

    @ParameterizedTest
    @CsvSource({"1, false, 0", "1, true, 0", "5, false, 0", "1, false, 400", "5, false, 400"})
    void shouldGiveEqualHostsEqualCapacities(final int count, final boolean isJoining, final long sharedMib)
    {
        final NodeContext other = new NodeContext().memberId(1).dataDirectory(Path.of("unused")).joining(isJoining)
            .stateMachine(new KvStateMachine(64 * MIB)).members(IntStream.rangeClosed(1, count)
            .mapToObj(id -> id + "=localhost:900" + id + ":910" + id).collect(Collectors.joining(","))).conclude();
        other.sharedMemoryLimit(sharedMib * MIB);
        context.sharedMemoryLimit(sharedMib * MIB);
        for (long memoryMib = 1_024; memoryMib < 3_072; memoryMib += 64)
        {
            final NodeBudget.Machine host = new NodeBudget.Machine(512 * MIB, memoryMib * MIB, 512 * MIB, 4_096 * MIB);
            assertEquals(new NodeBudget(context, host).room, new NodeBudget(other, host).room, memoryMib + " MiB");
        }
    }

    @Test
    void shouldNameALimitOfKeysThatDoesNotFit()
    {
        context.keysLimit(4_096 * MIB);
        assertOneWarning(budget(512, 8_192, 512), "lower ukehi.keys.limit");
    }

    @Test
    void shouldSayHowManyKeysASecondItHasRoomFor()
    {
        assertEquals("request keys: room for 1,248 new keys a second, if each takes 112 bytes for 3600 s",
            budget(512, 8_192, 512).describe().getLast());
    }

    @ParameterizedTest
    @CsvSource({"400, 1, 0", "400, 1, 1024", "4000, 4, 0", "40, 1, 0"})
    void shouldPlanNoMoreThanTheDiskHoldsTwice(final long diskMib, final int groups, final long keysMib)
    {
        context.groups(groups).keysLimit(keysMib * MIB);
        final NodeBudget budget =
            new NodeBudget(context, new NodeBudget.Machine(2048 * MIB, 32_768 * MIB, 4096 * MIB, diskMib * MIB));
        final Room room = budget.room;

        assertTrue(2 * groups * (room.state() + room.keys() + room.replies() + 16 * room.timers()) < diskMib * MIB);
        assertTrue(budget.describe().getLast().startsWith("disk: " + diskMib + " MiB"));
        assertEquals(0 != keysMib, budget.warnings().toString().contains("a larger disk, or lower ukehi.keys.limit"));
    }
}
