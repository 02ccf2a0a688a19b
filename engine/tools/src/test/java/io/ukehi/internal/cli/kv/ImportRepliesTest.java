package io.ukehi.internal.cli.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.client.Outcome;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.cli.kv.ImportReader.Entry;
import io.ukehi.kv.KvCodec;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.testkit.StateMachineTester;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class ImportRepliesTest
{
    @Test
    void shouldRepeatTheEntryWhoseKeyExistsWhenItsReplyOvertakesAnother()
    {
        final Set<Entry> notStored = new HashSet<>();
        final ImportReplies replies = new ImportReplies(notStored, new HashSet<>());
        final Entry existing = new Entry(2, new byte[]{'b'}, new byte[0], 0);
        replies.onSent(1, new Entry(1, new byte[]{'a'}, new byte[0], 0));
        replies.onSent(2, existing);

        final UnsafeBuffer key = new UnsafeBuffer(new byte[1]);
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[100]);
        final byte[] command =
            Arrays.copyOf(buffer.byteArray(), KvCodec.encodeCasAbsent(buffer, 0, key, 0, 1, key, 0, 1));
        try (StateMachineTester<KvStateMachine> store = new StateMachineTester<>(() -> new KvStateMachine(1 << 20)))
        {
            final byte[] stored = store.apply(command);
            final byte[] refused = store.apply(command);
            replies.onReply(
                2, Outcome.COMMITTED, ReplyCode.COMMITTED, 2, 2, new UnsafeBuffer(refused), 0, refused.length);
            replies.onReply(
                1, Outcome.COMMITTED, ReplyCode.COMMITTED, 1, 1, new UnsafeBuffer(stored), 0, stored.length);
        }
        assertEquals(Set.of(existing), notStored);
        assertEquals(0, replies.missingCount());
    }
}
