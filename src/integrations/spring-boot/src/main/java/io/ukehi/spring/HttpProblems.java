package io.ukehi.spring;

import io.ukehi.client.ClientConfigurationException;
import io.ukehi.client.CommandRejectedException;
import io.ukehi.client.OutcomeUnknownException;
import io.ukehi.client.QueryRejectedException;
import io.ukehi.client.ReplyTooLongException;
import io.ukehi.client.UkehiClientException;
import io.ukehi.typed.Refused;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.NanoClock;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/**
 * Turns an exception of Ukehi's clients that leaves a web handler into a problem detail (RFC 9457). The status tells
 * the customer whether to repeat the request. Spring asks the program's own exception handlers first.
 * <p>
 * The clients' messages name hosts and settings, so they go to the log, and never to the customer.
 * <p>
 * Every web service must tell "not applied" from "unknown", and Spring's own status 500 for both would tell a customer
 * nothing.
 */
@RestControllerAdvice
final class HttpProblems
{
    /** In an outage every request fails, and a line for each would flood the log. */
    private static final long LOG_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final System.Logger logger;
    private final NanoClock clock;
    private final AtomicLong nextLineNs;

    HttpProblems(final System.Logger logger, final NanoClock clock)
    {
        this.logger = logger;
        this.clock = clock;
        nextLineNs = new AtomicLong(clock.nanoTime());
    }

    /**
     * Spring also calls this for an exception of the program that has one of ours as its cause. The program has then
     * chosen the response, and throwing the exception again leaves it to Spring.
     */
    @ExceptionHandler({Refused.class, UkehiClientException.class})
    ProblemDetail problemOf(final Exception thrown) throws Exception
    {
        Throwable failure = thrown;
        while (failure instanceof CompletionException || failure instanceof ExecutionException)
        {
            failure = failure.getCause();
        }
        final ProblemDetail problem = describe(failure);
        if (null == problem)
        {
            throw thrown;
        }
        if (problem.getStatus() >= 500)
        {
            log(problem.getStatus(), failure);
        }
        return problem;
    }

    /** Returns null for a fault of the program, which Spring logs with its stack and answers with the status 500. */
    private static ProblemDetail describe(final Throwable failure)
    {
        return switch (failure)
        {
            case Refused refusal -> switch (refusal.reason())
            {
                case BY_STATE_MACHINE -> problem(422, "Refused", refusal.getMessage());
                // Not 503, because the cluster keeps the refusal under the request's key.
                case STATE_LIMIT, TIMER_LIMIT, TOPIC_LIMIT -> problem(507, "Refused", refusal.reason().name());
                // A new kind of command is malformed until all members know it.
                case MALFORMED -> problem(501, "Refused", refusal.reason().name());
                case NOT_ENCODABLE -> null;
                default -> problem(422, "Refused", refusal.reason().name());
            };
            case CommandRejectedException rejection -> switch (rejection.code())
            {
                case REJECTED_KEY_REUSED -> problem(422, "Key reused",
                    "An earlier request with this key may have been applied. Take a new key only for another request.");
                case REJECTED_KEY_BARRED -> problem(410, "Key settled",
                    "No request with this key is applied while the cluster keeps the key.");
                case REJECTED_KEY_FORGOTTEN ->
                    problem(410, "Key forgotten", "An earlier request with this key may have been applied.");
                case FAILED -> problem(500, "Failed", "The request has failed, and has changed nothing.");
                case REJECTED_TOO_LARGE -> tooLarge();
                case REJECTED_NUMBER_USED -> null;
                default -> unavailable();
            };
            case QueryRejectedException rejection -> switch (rejection.outcome())
            {
                case TOO_LARGE -> tooLarge();
                case FAILED, UNSUPPORTED -> null;
                default -> unavailable();
            };
            case OutcomeUnknownException unknown ->
                problem(504, "Outcome unknown", "The request may have been applied, or may still be.");
            case ReplyTooLongException fault -> null;
            case ClientConfigurationException fault -> null;
            case UkehiClientException other -> unavailable();
            default -> null;
        };
    }

    private static ProblemDetail tooLarge()
    {
        return problem(413, "Too large", "The request is longer than the cluster accepts.");
    }

    private static ProblemDetail unavailable()
    {
        return problem(503, "Unavailable", "Repeat the request with the same key: an attempt may have been applied.");
    }

    private static ProblemDetail problem(final int status, final String title, final String detail)
    {
        final ProblemDetail problem = ProblemDetail.forStatus(status);
        problem.setTitle(title);
        problem.setDetail(detail);
        return problem;
    }

    private void log(final int status, final Throwable failure)
    {
        final long nowNs = clock.nanoTime();
        final long dueNs = nextLineNs.get();
        if (nowNs - dueNs >= 0 && nextLineNs.compareAndSet(dueNs, nowNs + LOG_INTERVAL_NS))
        {
            logger.log(System.Logger.Level.WARNING, "a request ends with the status " + status + ": " + failure);
        }
    }
}
