package campaign;

import io.ukehi.once.RequestKey;

/** A command that the {@link Journal} has. Its line there is enough to send the same bytes again. */
record Sent(long op, Bank.Command command, long beginUs)
{
    static Sent of(final Line line)
    {
        final long op = line.at(1);
        final int key = (int)line.at(4);
        final Bank.Command command = switch (line.word(3))
        {
            case "append" -> new Bank.Append(op, key, "x".repeat((int)line.at(5)));
            case "transfer" -> new Bank.Transfer(op, key, (int)line.at(5), line.at(6));
            case "hold" -> new Bank.Hold(op, key, (int)line.at(5), line.at(6));
            case "release" -> new Bank.Release(op, key, line.at(5));
            default -> throw new IllegalArgumentException("the journal has an unknown command: " + line);
        };
        return new Sent(op, command, line.at(2));
    }

    static Sent declare(final Journal journal, final int client, final long op, final Bank.Command command)
    {
        final long beginUs = journal.nowUs();
        switch (command)
        {
            case Bank.Append c -> journal.note("op", op, beginUs, "append", c.key(), c.padding().length(), 0, client);
            case Bank.Transfer c -> journal.note("op", op, beginUs, "transfer", c.key(), c.to(), c.amount(), client);
            case Bank.Hold c -> journal.note("op", op, beginUs, "hold", c.key(), c.millis(), c.amount(), client);
            case Bank.Release c -> journal.note("op", op, beginUs, "release", c.key(), c.hold(), 0, client);
        }
        return new Sent(op, command, beginUs);
    }

    RequestKey requestKey()
    {
        return RequestKey.of("op-" + op);
    }
}
