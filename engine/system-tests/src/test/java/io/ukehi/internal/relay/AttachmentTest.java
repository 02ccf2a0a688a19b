package io.ukehi.internal.relay;

import io.aeron.Aeron;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.ukehi.LocalMembers;
import io.ukehi.client.ClientContext;
import io.ukehi.client.Outcome;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.codecs.relay.MessageHeaderDecoder;
import io.ukehi.codecs.relay.ReplyDecoder;
import io.ukehi.internal.aeron.TestDrivers;
import io.ukehi.node.UkehiNode;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

import static io.ukehi.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

@Timeout(60)
class AttachmentTest
{
    /** A client passes replies on as they come, and after a change of leader one can overtake another. */
    @Test
    void shouldPassRepliesOnInTheOrderOfTheirNumbers(@TempDir final Path directory)
    {
        final LocalMembers local = new LocalMembers(1);
        try (UkehiNode node = LocalMembers.lead(local.context(1, directory.resolve("data")));
            MediaDriver driver = TestDrivers.launch(directory.resolve("driver").toString());
            Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()));
            Subscription replies = aeron.addSubscription("aeron:ipc", 1);
            Program program = new Program(1, 0))
        {
            final ClientContext settings = new ClientContext().aeron(aeron).endpoints(local.endpoints())
                .clusterId(node.context().clusterId()).sender("a");
            program.open(aeron.addExclusivePublication("aeron:ipc?term-length=64k", 1));
            try (UkehiClient client = UkehiClient.connect(settings))
            {
                final Attachment attachment = new Attachment(program, client, settings);
                final UnsafeBuffer bytes = new UnsafeBuffer(new byte[1]);
                LongStream.of(10, 20, 30, 40).forEach(number -> await(() -> attachment.onCommand(number, bytes, 0, 1)));
                for (final int id : new int[]{3, 2, 1, 4})
                {
                    bytes.putByte(0, (byte)id);
                    attachment.onReply(id, Outcome.COMMITTED, ReplyCode.COMMITTED, 100 + id, 0, bytes, 0, 1);
                }
            }

            final List<String> lines = new ArrayList<>();
            await(() ->
            {
                program.doWork(true, 0);
                replies.poll((buffer, offset, length, frame) -> note(buffer, offset, lines), 10);
                return 4 == lines.size();
            });
            assertEquals(List.of("10 at 101: 1", "20 at 102: 2", "30 at 103: 3", "40 at 104: 4"), lines);
        }
    }

    private static void note(final DirectBuffer buffer, final int offset, final List<String> lines)
    {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, offset);
        if (ReplyDecoder.TEMPLATE_ID == header.templateId())
        {
            final ReplyDecoder reply = new ReplyDecoder().wrapAndApplyHeader(buffer, offset, header);
            final byte[] bytes = new byte[1];
            reply.getBytes(bytes, 0, 1);
            lines.add(reply.number() + " at " + reply.index() + ": " + bytes[0]);
        }
    }
}
