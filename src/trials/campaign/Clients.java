package campaign;

import io.ukehi.client.ClientContext;
import io.ukehi.push.MessageListener;
import io.ukehi.push.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The process of the clients. It works on a {@link Bank} until the file "stop" appears, and then reads all lists. It
 * may be killed at any time before that. Meanwhile it keeps {@link Calls#progress()} in the file "progress".
 * <p>
 * Arguments: the journal's file, the seed, and commands a second. A system property such as
 * {@code 2.ukehi.client.endpoints} is a setting of client 2 alone.
 */
final class Clients
{
    private static final long TICK_MS = 100;
    private static final long STALL_US = 400_000;

    private final Journal journal;
    private final Calls calls;

    private Clients(final Journal journal, final Calls calls)
    {
        this.journal = journal;
        this.calls = calls;
    }

    public static void main(final String[] args) throws IOException, InterruptedException
    {
        // A run must not pass with fewer threads than it has begun with.
        Thread.setDefaultUncaughtExceptionHandler((thread, ex) ->
        {
            ex.printStackTrace(System.out);
            Runtime.getRuntime().halt(1);
        });
        final Journal journal = new Journal(Path.of(args[0]));
        try (Calls calls = new Calls(journal, Clients::settings))
        {
            new Clients(journal, calls)
                .run(new Workload(journal, calls, Long.parseLong(args[1]), Integer.parseInt(args[2])));
        }
    }

    private static ClientContext settings(final int client)
    {
        final String prefix = client + ".";
        final Map<String, String> values = new HashMap<>();
        System.getProperties().stringPropertyNames().stream().filter(name -> name.startsWith(prefix))
            .forEach(name -> values.put(name.substring(prefix.length()), System.getProperty(name)));
        return ClientContext.from(values);
    }

    private void run(final Workload workload) throws IOException, InterruptedException
    {
        subscribe();
        workload.start();
        while (!Files.exists(Path.of("stop")))
        {
            final long beforeUs = journal.nowUs();
            Thread.sleep(TICK_MS);
            final long stallUs = journal.nowUs() - beforeUs - TICK_MS * 1000;
            if (stallUs > STALL_US)
            {
                journal.note("stall", beforeUs, stallUs);
            }
            Files.move(Files.writeString(Path.of("progress.new"), calls.progress() + "\n"), Path.of("progress"),
                StandardCopyOption.ATOMIC_MOVE);
        }
        workload.stop();
        readLists();
    }

    /** Resumes behind the last message that a killed process has noted. */
    private void subscribe()
    {
        final List<Line> messages = journal.earlier().all("message");
        final Position from = messages.isEmpty() ? Position.FIRST : Position.parse(messages.getLast().word(3));
        calls.client(1).subscribe(Bank.TOPIC, from, Bank.Expired.class, new MessageListener<>()
        {
            @Override
            public void onMessage(final Bank.Expired message, final long index, final Position next)
            {
                journal.note("message", message.step(), message.lateNs(), next);
            }

            @Override
            public void onMissed(final long fromNumber, final long toNumber)
            {
                journal.note("missed", fromNumber, toNumber);
            }
        });
    }

    private Bank.Answer ask(final Bank.Query query)
    {
        return calls.client(0).query(query).join().value();
    }

    private void readLists() throws InterruptedException
    {
        for (int i = 0; i < 100 && ((Bank.View)ask(new Bank.Look(0))).holds() > 0; i++)
        {
            Thread.sleep(200);
        }
        for (int key = 0; key < Bank.KEYS; key++)
        {
            List<Bank.Item> items;
            long position = 0;
            do
            {
                items = ((Bank.Items)ask(new Bank.Page(key, position))).items();
                for (final Bank.Item item : items)
                {
                    journal.note("item", key, position++, item.step(), item.op());
                }
            }
            while (!items.isEmpty());
            calls.look(0, Calls.Read.LINEARIZABLE, key);
        }
        // The subscriber may still be receiving the last messages.
        Thread.sleep(1000);
        journal.note("end");
    }
}
