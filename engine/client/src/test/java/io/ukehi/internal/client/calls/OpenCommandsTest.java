package io.ukehi.internal.client.calls;

import io.ukehi.internal.client.calls.AsyncCall.Command;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.LinkedList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

class OpenCommandsTest
{
    private static final int WINDOW = 8;

    private final OpenCommands commands = new OpenCommands(WINDOW);
    private final LinkedList<Command<?>> unsent = new LinkedList<>();
    private final LinkedList<Command<?>> sent = new LinkedList<>();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldAgreeWithTwoListsWhenCommandsEndInAnyOrder(final long seed)
    {
        final Random random = new Random(seed);
        long nextId = 1;
        for (int step = 0; step < 3_000; step++)
        {
            final int action = random.nextInt(3);
            if (0 == action && unsent.size() < WINDOW)
            {
                unsent.add(new Command<>(new CommandCall(CommandCall.Limit.WHOLE_CALL), 0, false, Ended::index));
                unsent.getLast().serial = step;
                commands.add(unsent.getLast());
            }
            else if (1 == action && !unsent.isEmpty() && (sent.isEmpty() || nextId - sent.peek().call.id < WINDOW))
            {
                sent.add(unsent.remove());
                sent.getLast().call.id = nextId++;
                commands.onSent();
            }
            else
            {
                endOneOf(random.nextBoolean() ? sent : unsent, random);
            }
            assertEquals(Stream.concat(sent.stream(), unsent.stream()).toList(), commands.list());
            assertEquals(sent.isEmpty() && unsent.isEmpty(), commands.isEmpty());
            assertSame(sent.peek(), commands.firstSent());
            assertSame(unsent.peek(), commands.firstUnsent());
            sent.forEach(command -> assertSame(command, commands.withId(command.call.id)));
        }
    }

    private void endOneOf(final List<Command<?>> list, final Random random)
    {
        if (!list.isEmpty())
        {
            final Command<?> ended = list.remove(random.nextInt(list.size()));
            commands.remove(ended);
            assertNull(commands.withId(ended.call.id));
            assertSame(
                unsent.reversed().stream().filter(it -> it.serial < ended.serial).findFirst().orElse(sent.peekLast()),
                commands.lastBefore(ended));
        }
    }
}
