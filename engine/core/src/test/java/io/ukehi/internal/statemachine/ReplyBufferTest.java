package io.ukehi.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The bytes that a state machine leaves unwritten must not show the reply to another client. */
class ReplyBufferTest
{
    private final ReplyBuffer reply = new ReplyBuffer(64);

    @BeforeEach
    void answerAnotherClient()
    {
        reply.open();
        reply.put(new UnsafeBuffer("a secret".getBytes()), 0, 8);
        reply.close();
        reply.open();
    }

    @Test
    void shouldClearTheLastReply()
    {
        assertEquals(0, reply.buffer(16).getLong(0));
    }

    @Test
    void shouldClearTheRestOfAnEarlierReplyAfterAShorterOne()
    {
        reply.put(new UnsafeBuffer("ok".getBytes()), 0, 2);
        assertEquals("ok\0\0\0\0\0\0", reply.buffer(8).getStringWithoutLengthAscii(0, 8));
    }

    @Test
    void shouldClearWhatACallHasWrittenBeyondItsReply()
    {
        reply.buffer(16).putLong(8, -1);
        reply.length(4);
        reply.close();
        reply.open();
        assertEquals(0, reply.buffer(16).getLong(8));
    }

    @Test
    void shouldLeaveTheArrayOfAMachineAlone()
    {
        final byte[] stored = "a stored value".getBytes();
        reply.buffer(8).wrap(stored);
        reply.close();
        reply.open();
        reply.buffer(8);
        assertEquals("a stored value", new String(stored));
    }

    @Test
    void shouldClearWhatAFailedCallHasWritten()
    {
        reply.buffer(16).putLong(8, -1);
        reply.clear();
        reply.open();
        assertEquals(0, reply.buffer(16).getLong(8));
    }
}
