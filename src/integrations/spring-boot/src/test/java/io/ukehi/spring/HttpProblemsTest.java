package io.ukehi.spring;

import io.ukehi.client.AsyncClient;
import io.ukehi.client.UkehiClientException;
import io.ukehi.node.NodeContext;
import io.ukehi.once.RequestKey;
import io.ukehi.typed.Context;
import io.ukehi.typed.Refused;
import io.ukehi.typed.TypedClient;
import io.ukehi.typed.TypedMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.ResourceBundle;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.web.servlet.WebMvcAutoConfiguration;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.MvcResult;
import org.springframework.test.web.servlet.request.MockMvcRequestBuilders;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.server.ResponseStatusException;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The exceptions come from the starter's typed client and a real node. */
@Timeout(60)
class HttpProblemsTest
{
    @RestController
    static final class Controller
    {
        private final TypedClient<String, Integer, String> client;
        private Callable<Object> handler;

        Controller(final TypedClient<String, Integer, String> client)
        {
            this.client = client;
        }

        @GetMapping("/")
        Object handle() throws Exception
        {
            return handler.call();
        }
    }

    @RestControllerAdvice
    static final class OwnAdvice
    {
        @ExceptionHandler
        ResponseEntity<String> refused(final Refused refusal)
        {
            return ResponseEntity.status(402).body(refusal.getMessage());
        }
    }

    private final class Shop extends TypedMachine<String, Integer, String>
    {
        @Override
        protected String apply(final String command, final Context context)
        {
            Refused.unless(!"caviar".equals(command), "sold out");
            if ("timers".equals(command))
            {
                List.of(1, 2).forEach(id -> context.schedule(id, Duration.ofDays(1)));
            }
            if ("slow".equals(command))
            {
                slowCommand.join();
            }
            if ("bug".equals(command))
            {
                throw new IllegalStateException("a bug");
            }
            return "null".equals(command) ? null : command;
        }

        @Override
        protected boolean failsAlone()
        {
            return true;
        }

        @Override
        protected String query(final Integer divisor)
        {
            return "share " + 100 / divisor;
        }
    }

    private final CompletableFuture<Void> slowCommand = new CompletableFuture<>();
    @TempDir
    private Path directory;
    private Controller controller;
    private MockMvc web;

    private interface Steps
    {
        void run(TypedClient<String, Integer, String> shop) throws Exception;
    }

    private WebApplicationContextRunner member(final int count)
    {
        return new WebApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(UkehiAutoConfiguration.class, WebMvcAutoConfiguration.class))
            .withBean(Shop.class, Shop::new)
            .withBean(NodeContextCustomizer.class, () -> context -> context.errorHandler(error -> {}))
            .withPropertyValues("ukehi.member-id=1", "ukehi.members=" + NodeContext.membersOnFreePorts(count),
                "ukehi.data-dir=" + directory, "ukehi.segment-length=2MB", "ukehi.timer.limit=1");
    }

    private void run(final WebApplicationContextRunner member, final Steps steps)
    {
        member.withBean(Controller.class).run(context ->
        {
            controller = context.getBean(Controller.class);
            web = MockMvcBuilders.webAppContextSetup(context).build();
            steps.run(controller.client);
        });
    }

    private String expect(final int status, final String text, final Callable<Object> handler) throws Exception
    {
        controller.handler = handler;
        final MvcResult result = web.perform(MockMvcRequestBuilders.get("/")).andReturn();
        final MockHttpServletResponse response = result.getRequest().isAsyncStarted() ?
            web.perform(MockMvcRequestBuilders.asyncDispatch(result)).andReturn().getResponse() : result.getResponse();
        final String body = response.getContentAsString();
        assertEquals(status, response.getStatus(), body);
        assertTrue(body.contains(text), body);
        return body;
    }

    @Test
    void shouldTellTheCustomerWhyARequestWasNotApplied()
    {
        run(member(1), shop ->
        {
            expect(200, "bread", () -> shop.submit(RequestKey.of("a"), "bread").join().value());
            expect(422, "\"detail\":\"sold out\"", () -> shop.submit("caviar").join());
            expect(422, "\"detail\":\"sold out\"", () -> shop.submit("caviar").get());
            expect(422, "\"detail\":\"sold out\"", () -> shop.submit("caviar"));
            expect(500, "\"title\":\"Failed\"", () -> shop.submit("bug").join());
            expect(507, "\"detail\":\"TIMER_LIMIT\"", () -> shop.submit("timers").join());
            expect(422, "Key reused", () -> shop.submit(RequestKey.of("a"), "milk").join());
            shop.settle(RequestKey.of("b")).join();
            expect(410, "Key settled", () -> shop.submit(RequestKey.of("b"), "milk").join());
            expect(413, "Too large", () -> shop.submit("x".repeat(1024 * 1024)).join());
        });
    }

    @Test
    @Tag("long")
    void shouldAnswer504WhenACommandWasSentAndHasNoReply()
    {
        run(member(1), shop ->
        {
            shop.submit("bread").join();
            try
            {
                expect(504, "Outcome unknown", () -> shop.submit("slow", Duration.ofSeconds(1)).join());
            }
            finally
            {
                slowCommand.complete(null);
            }
        });
    }

    @Test
    void shouldAnswer503AndNameNoHostWithoutALeader()
    {
        run(member(3), shop -> assertFalse(
            expect(503, "Unavailable", () -> shop.submit("bread", Duration.ofMillis(50)).join()).contains("leader")));
    }

    @Test
    @Tag("long")
    void shouldLeaveTheProgramsOwnExceptionsAndFaultsToSpring()
    {
        run(member(1), shop ->
        {
            expect(409, "", () ->
            {
                throw new ResponseStatusException(HttpStatus.CONFLICT, "mine", new Refused("sold out"));
            });
            // Without a servlet container, the exception that would become the status 500 reaches the test.
            controller.handler = () -> shop.query(0).join();
            assertTrue(assertThrows(Exception.class, () -> web.perform(MockMvcRequestBuilders.get("/")))
                .getMessage().contains("ArithmeticException"));
            controller.handler = () -> shop.submit("null").join();
            assertThrows(Exception.class, () -> web.perform(MockMvcRequestBuilders.get("/")));
        });
    }

    @Test
    void shouldPreferTheProgramsOwnHandler()
    {
        run(member(1).withBean(OwnAdvice.class), shop -> expect(402, "sold out", () -> shop.submit("caviar").join()));
    }

    @Test
    void shouldLeaveAllExceptionsAloneIfTheProgramTakesTheBeansName()
    {
        member(1).withBean("ukehiHttpProblems", Object.class, Object::new)
            .run(context -> assertTrue(context.getBeansOfType(HttpProblems.class).isEmpty()));
    }

    @Test
    void shouldOfferNoTypedClientOverAClientOfTheProgram()
    {
        member(1).withBean(AsyncClient.class, () -> null)
            .run(context -> assertFalse(context.containsBean("ukehiTypedClient")));
    }

    @Test
    void shouldLogOneCauseASecond() throws Exception
    {
        final Lines lines = new Lines(new ArrayList<>());
        final AtomicLong nowNs = new AtomicLong();
        final HttpProblems problems = new HttpProblems(lines, nowNs::get);
        problems.problemOf(new Refused("sold out"));
        problems.problemOf(new UkehiClientException("first"));
        problems.problemOf(new UkehiClientException("second"));
        nowNs.addAndGet(Duration.ofSeconds(1).toNanos());
        problems.problemOf(new UkehiClientException("third"));

        assertEquals(List.of("first", "third"), lines.texts.stream().map(text -> text.replaceAll(".* ", "")).toList());
    }

    private record Lines(List<String> texts) implements System.Logger
    {
        @Override
        public String getName()
        {
            return "lines";
        }

        @Override
        public boolean isLoggable(final Level level)
        {
            return true;
        }

        @Override
        public void log(final Level level, final ResourceBundle bundle, final String text, final Throwable thrown)
        {
            texts.add(text);
        }

        @Override
        public void log(final Level level, final ResourceBundle bundle, final String format, final Object... values)
        {
            texts.add(format);
        }
    }
}
