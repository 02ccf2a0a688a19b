package io.ukehi.bridge;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

import static io.ukehi.bridge.ScriptedService.ascii;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What a member remembers so that it can decide when it leads. */
class BridgeStateTest
{
    private final BridgeState state = new BridgeState();

    private BridgeState loadedInto(final BridgeState other)
    {
        state.records().forEach(record -> other.load(null, record, 0, record.capacity()));
        return other;
    }

    private void send(final String... messages)
    {
        for (final String message : messages)
        {
            state.addOwnMessage(ascii(message), 0, message.length());
        }
    }

    private List<String> pendingAfter(final long stamp, final boolean isLast, final String delivered)
    {
        state.ownMessages.onDelivered(stamp, isLast, delivered.length());
        final List<String> pending = new ArrayList<>();
        state.ownMessages.forEach((buffer, offset, length, next) -> pending.add(
            buffer.getStringWithoutLengthAscii(offset + OwnMessages.STAMP_LENGTH, length - OwnMessages.STAMP_LENGTH)));
        return pending;
    }

    @Test
    void shouldKeepInASnapshotAllThatTheNextDecisionNeeds()
    {
        state.isDecided = true;
        for (state.position = 1; state.position < 3000; state.position++)
        {
            state.onTimerSet(-state.position);
        }
        state.pieceLength = state.piece.putStringWithoutLengthAscii(0, "begun");

        final BridgeState loaded = loadedInto(new BridgeState());
        assertEquals(List.of(1L, 2999L, -1L),
            List.of(loaded.timerSetAt(-1), loaded.timerSetAt(-2999), loaded.timerSetAt(7)));
        assertEquals("begun", loaded.piece.getStringWithoutLengthAscii(0, loaded.pieceLength));
    }

    @Test
    void shouldTellAnImportFromASnapshotThatAnOlderMemberMayHaveToo()
    {
        assertFalse(loadedInto(new BridgeState()).isImport);
        state.isImport = true;
        state.add(new BridgeSession(null, 7, 0, BridgeSession.ANY_GATEWAY, "aeron:ipc", new byte[0]));
        state.close(state.session(7));
        final BridgeState loaded = loadedInto(new BridgeState());
        assertTrue(loaded.isImport && !loaded.isDecided);
        assertEquals(List.of(loaded.session(7)), loaded.closing);
    }

    @Test
    void shouldForgetItsCopyOfAMessageWhateverElseOneMemberHasSentInTheSameCall()
    {
        state.isDecided = true;
        state.position = 64;
        send("of this member", "of all");
        state.position = 128;
        send("first", "second");
        assertEquals(List.of("first", "second"), pendingAfter(64, true, "of all"));
        assertEquals(List.of("first", "second"), pendingAfter(128, false, "of the leader"));
        assertEquals(List.of("second"), pendingAfter(128, false, "fir5t"));
        assertEquals(List.of(), pendingAfter(128, true, "with a local time"));
    }
}
