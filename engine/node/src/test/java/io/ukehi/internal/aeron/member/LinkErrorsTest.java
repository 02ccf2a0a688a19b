package io.ukehi.internal.aeron.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.exceptions.AeronEvent;
import io.ukehi.internal.aeron.DeadLinks;
import io.ukehi.internal.report.ErrorLog;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What comes again with each attempt costs one line. */
class LinkErrorsTest
{
    private final List<String> told = new ArrayList<>();
    private final ErrorLog log = new ErrorLog(error -> told.add(error.getMessage()));
    private long nowNs;
    private final LinkErrors errors = new LinkErrors(log, () -> nowNs);

    @Test
    void shouldTellOnceThatANameIsNotKnownWhoeverLooksItUp()
    {
        for (int i = 0; i < 600; i++)
        {
            nowNs += 1_000_000_000;
            errors.onError(new UnknownHostException("unresolved - endpoint=node-2:9001"));
            errors.onError(new IllegalStateException(
                "ERROR - unresolved - endpoint=node-2:9001, errorCodeValue=9, correlationId=" + i));
        }
        assertEquals(
            List.of("the host name in node-2:9001 is not known. It is looked up again until it is. If this lasts, " +
            "correct the name in the settings or in DNS"), told);
        assertEquals(1200, log.count());
    }

    @Test
    void shouldSayWhatToDoWhenTooManyClientsTry()
    {
        errors.onError(new AeronEvent("exceeded session limit, streamId=1 sourceAddress=/127.0.0.1:4000"));
        errors.onError(new AeronEvent("exceeded session limit, streamId=1 sourceAddress=/127.0.0.1:4001"));
        assertEquals(1, told.size());
        assertTrue(told.get(0).contains("ulimit -n"), told::toString);
    }

    @Test
    void shouldTellAgainAfterAPauseAndWhatIsOfAnotherKind()
    {
        errors.onError(new IllegalStateException("refused 1"));
        errors.onError(new IllegalStateException("refused 2"));
        errors.onError(new IllegalStateException("lost 3"));
        nowNs += LinkErrors.PAUSE_NS + 1;
        errors.onError(new IllegalStateException("refused 4"));
        assertEquals(List.of("refused 1", "lost 3", "refused 4"), told);
    }

    @Test
    void shouldExplainADeadLinkWithoutAStackTrace()
    {
        final AeronEvent event = new AeronEvent(
            "failed to send datagram to /10.0.0.2:9001, cause: java.net.SocketException: Network is unreachable");
        errors.onError(event);
        assertTrue(told.getFirst().startsWith("this machine cannot send to 10.0.0.2:9001 (Network is unreachable)"));
        assertNull(DeadLinks.explain(event).getCause());
    }

    @Test
    void shouldNameTheRemedyWhenARouterRefusesALongDatagram()
    {
        errors.onError(new UncheckedIOException(new SocketException("Message too long")));
        assertTrue(told.getFirst().endsWith("lower -Daeron.mtu.length"), told::toString);
    }
}
