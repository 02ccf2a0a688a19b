package io.ukehi.internal.cli.common;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SupervisorTest
{
    private final List<String> messages = new ArrayList<>();

    private Supervisor supervisor(final Map<String, String> environment)
    {
        final Supervisor supervisor = new Supervisor(environment, messages::add);
        supervisor.onReady();
        return supervisor;
    }

    @Test
    void shouldReportOnlyWhileTheDutyCycleAnswers()
    {
        final Supervisor supervisor = supervisor(Map.of("NOTIFY_SOCKET", "/run/systemd/notify", "WATCHDOG_USEC", "3"));
        assertEquals(List.of("READY=1"), messages);
        final List<CompletableFuture<Object>> questions = new ArrayList<>();
        for (int i = 0; i < 3; i++)
        {
            supervisor.report(() ->
            {
                questions.add(new CompletableFuture<>());
                return questions.get(questions.size() - 1);
            });
        }
        assertEquals(1, questions.size());
        assertEquals(List.of("READY=1"), messages);

        // A member without a leader refuses the question.
        questions.get(0).completeExceptionally(new IllegalStateException("no leader"));
        supervisor.report(() -> new CompletableFuture<>());
        assertEquals(List.of("READY=1", "WATCHDOG=1"), messages);
    }

    @Test
    void shouldReportNothingWhenNobodyWantsToKnow()
    {
        supervisor(Map.of("WATCHDOG_USEC", "3")).report(() -> CompletableFuture.completedFuture(1));
        assertEquals(List.of(), messages);
        supervisor(Map.of("NOTIFY_SOCKET", "/run/systemd/notify")).report(() -> CompletableFuture.completedFuture(1));
        assertEquals(List.of("READY=1"), messages);
    }
}
