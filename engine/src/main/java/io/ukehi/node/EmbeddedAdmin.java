package io.ukehi.node;

import io.ukehi.codecs.client.AdminCode;
import io.ukehi.codecs.client.AdminOperation;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;

/**
 * Passes the embedding program's administrative requests through a queue from any thread to the duty cycle. They are
 * rare, so it allocates.
 *
 * @param <A> an answer.
 */
final class EmbeddedAdmin<A>
{
    private record Request<A>(AdminOperation operation, int targetId, String member, CompletableFuture<A> future)
    {
    }

    private final ManyToOneConcurrentLinkedQueue<Request<A>> requests = new ManyToOneConcurrentLinkedQueue<>();
    private final BiFunction<AdminCode, String, A> answers;
    private volatile boolean isClosed;

    /** @param answers makes an answer. */
    public EmbeddedAdmin(final BiFunction<AdminCode, String, A> answers)
    {
        this.answers = answers;
    }

    /** Any thread: as {@link NodeAdmin#ask}. */
    public CompletableFuture<A> ask(final AdminOperation operation, final int targetId, final String member)
    {
        final Request<A> request = new Request<>(operation, targetId, member, new CompletableFuture<>());
        requests.offer(request);
        if (isClosed)
        {
            // The duty cycle may have emptied the queue for the last time already.
            request.future.complete(answers.apply(AdminCode.STOPPED, ""));
        }
        return request.future;
    }

    /** Duty-cycle thread: passes the requests on. Returns their number. */
    public int poll(final NodeAdmin admin)
    {
        int count = 0;
        for (Request<A> request = requests.poll(); null != request; request = requests.poll())
        {
            final CompletableFuture<A> future = request.future;
            admin.ask(request.operation, request.targetId, request.member,
                (code, text) -> future.complete(answers.apply(code, text)));
            count++;
        }
        return count;
    }

    /** Duty-cycle thread, last. */
    public void close()
    {
        isClosed = true;
        for (Request<A> request = requests.poll(); null != request; request = requests.poll())
        {
            request.future.complete(answers.apply(AdminCode.STOPPED, ""));
        }
    }
}
