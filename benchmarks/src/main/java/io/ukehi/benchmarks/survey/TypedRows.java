package io.ukehi.benchmarks.survey;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ukehi.client.AsyncClient;
import io.ukehi.push.Position;
import io.ukehi.typed.Codecs;
import io.ukehi.typed.Context;
import io.ukehi.typed.MessageType;
import io.ukehi.typed.TypedClient;
import io.ukehi.typed.TypedMachine;
import io.ukehi.typed.TypedReply;
import java.io.IOException;

/** Records through a {@link TypedClient}. The state machine has no table: {@code ukehi bench wallet} measures those. */
final class TypedRows
{
    private static final long TOPIC = 1;

    record Note(String text, boolean isPublished)
    {
        Note(final byte[] bytes, final boolean isPublished)
        {
            this(new String(bytes, ISO_8859_1), isPublished);
        }

        byte[] bytes()
        {
            return text.getBytes(ISO_8859_1);
        }
    }

    private static final class Echo extends TypedMachine<Note, Note, Note>
    {
        private final MessageType<Note> notes = messages(1, Note.class);

        @Override
        protected Note apply(final Note note, final Context context)
        {
            if (note.isPublished())
            {
                context.publish(TOPIC, notes, note);
            }
            return note;
        }

        @Override
        protected Note query(final Note note)
        {
            return note;
        }
    }

    private TypedRows()
    {
    }

    static void measure(final Rows rows) throws IOException
    {
        final Inputs inputs = rows.inputs;
        try (Members members = new Members(rows, id -> new Echo());
            AsyncClient shared = AsyncClient.connect(members.udp()))
        {
            final TypedClient<Note, Note, Note> client =
                new TypedClient<>(shared, Codecs.of(Note.class, Note.class, Note.class));
            rows.load("command/typed", EchoRows.REMOTE_COMMAND, Shape.COMMANDS, () -> commands(inputs, client, false));
            rows.load("read/typed", EchoRows.REMOTE_READ, Shape.READS, () -> new FutureLoad<>(
                inputs, bytes -> client.query(new Note(bytes, false)), answer -> answer.value().bytes()));
            rows.load("message/typed", EchoRows.REMOTE_COMMAND, Shape.COMMANDS, () ->
            {
                final FutureLoad<TypedReply<Note>> load = commands(inputs, client, true).withMessages();
                return load.closing(client.subscribe(
                    TOPIC, Position.FIRST, Note.class, (note, index, next) -> load.onMessage(note.bytes())));
            });
        }
    }

    private static FutureLoad<TypedReply<Note>> commands(
        final Inputs inputs, final TypedClient<Note, Note, Note> client, final boolean isPublished)
    {
        return new FutureLoad<>(
            inputs, bytes -> client.submit(new Note(bytes, isPublished)), reply -> reply.value().bytes());
    }
}
