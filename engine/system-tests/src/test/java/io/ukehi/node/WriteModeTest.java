package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.kv.KvStateMachine;
import io.ukehi.log.Durability;
import io.ukehi.log.WriteMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
@Timeout(120)
class WriteModeTest
{
    private static final int SEGMENT_LENGTH = 2 << 20;

    @TempDir
    private Path directory;

    @Test
    @Tag("long")
    void shouldMapTheLogAsTheSettingsOfEachStartSay() throws Exception
    {
        final String members = NodeContext.membersOnFreePorts(1);
        start(members, Durability.ASYNC, WriteMode.MAPPED, true);
        start(members, Durability.BATCH, new NodeContext().writeMode(), false);
        start(members, Durability.BATCH, WriteMode.MAPPED, true);
        start(members, Durability.ASYNC, WriteMode.SYSTEM_CALL, false);
    }

    private void start(final String members, final Durability durability, final WriteMode mode, final boolean isMapped)
        throws Exception
    {
        try (UkehiNode node = UkehiNode.launch(new NodeContext().memberId(1).members(members).dataDirectory(directory)
            .segmentLength(SEGMENT_LENGTH).durability(durability).writeMode(mode).stateMachine(new KvStateMachine())))
        {
            node.submit(new byte[1]).get();
            assertEquals(isMapped, isSegmentMapped(), durability + ", " + mode);
        }
    }

    private boolean isSegmentMapped() throws IOException
    {
        final String name = directory.toRealPath().resolve("wal-00000000.seg").toString();
        return Files.readAllLines(Path.of("/proc/self/maps")).stream()
            .filter(line -> line.endsWith(name))
            .map(line -> line.split("[- ]"))
            .anyMatch(range -> SEGMENT_LENGTH == Long.parseLong(range[1], 16) - Long.parseLong(range[0], 16));
    }
}
