package io.ukehi.benchmarks.cluster;

import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.internal.cli.load.EchoClient;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import io.ukehi.typed.Codecs;
import io.ukehi.typed.Context;
import io.ukehi.typed.TypedClient;
import io.ukehi.typed.TypedMachine;
import java.util.Arrays;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.agrona.concurrent.IdleStrategy;

/**
 * A thousand virtual threads that share an {@link AsyncClient} or a {@link TypedClient} with the default settings, and
 * wait for each reply. A command that is due while all are busy waits in a queue, and that time counts.
 */
record SharedClientSystem(String title) implements EchoSystem
{
    static final String ASYNC = "ukehi-async";
    static final String TYPED = "ukehi-typed";

    private static final int THREADS = 1000;

    record Note(byte[] bytes)
    {
    }

    private static final class Echo extends TypedMachine<Note, Note, Note>
    {
        @Override
        protected Note apply(final Note note, final Context context)
        {
            return note;
        }

        @Override
        protected Note query(final Note note)
        {
            return note;
        }
    }

    @Override
    public Member launchMember(final ClusterSettings settings, final int memberId)
    {
        final NodeContext context = ukehi().memberContext(settings, memberId);
        return UkehiNode.launch(ukehi().is(TYPED) ? context.stateMachine(new Echo()) : context)::close;
    }

    @Override
    public EchoClient connect(final ClusterSettings settings)
    {
        return new LeaderWatch(ukehi().writerContext(settings), () ->
        {
            final AsyncClient client = AsyncClient.connect(
                ukehi().writerContext(settings).fragmentLimit((int)ClientContext.FRAGMENT_LIMIT_DEFAULT));
            final TypedClient<Note, Note, Note> typed =
                new TypedClient<>(client, Codecs.of(Note.class, Note.class, Note.class));
            return new Threads(client, ukehi().is(TYPED) ?
                command -> typed.submit(new Note(command)).join().value().bytes() :
                command -> client.submit(command).join().reply());
        });
    }

    private UkehiSystem ukehi()
    {
        return new UkehiSystem(title, threading());
    }

    private static final class Threads extends CallbackClient
    {
        private final ExecutorService threads = new ThreadPoolExecutor(
            THREADS, THREADS, 0, TimeUnit.SECONDS, new LinkedTransferQueue<>(), Thread.ofVirtual().factory());
        private final AsyncClient client;
        private final UnaryOperator<byte[]> call;

        Threads(final AsyncClient client, final UnaryOperator<byte[]> call)
        {
            this.client = client;
            this.call = call;
        }

        @Override
        void send(final byte[] command, final long stampNs)
        {
            threads.execute(() ->
            {
                try
                {
                    onEnd(stampNs, Arrays.equals(command, call.apply(command)));
                }
                catch (final CompletionException ignore)
                {
                    onEnd(stampNs, false);
                }
            });
        }

        @Override
        public IdleStrategy idleStrategy()
        {
            return new HandOverIdle(this::inFlight);
        }

        /** Any member may lead, because the calls wait for a leader. */
        @Override
        public int leaderId()
        {
            return 0;
        }

        @Override
        public void close()
        {
            threads.shutdownNow();
            client.close();
        }
    }
}
