package io.ukehi.internal.http;

import io.ukehi.Await;
import io.ukehi.internal.tcp.TcpLimits;
import io.ukehi.internal.thread.NoThreads;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.ukehi.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(60)
class HttpEndpointTest
{
    private static final long MAX_REQUEST_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final String TOKEN = "a token of a test";
    private static final HttpAccess ACCESS = HttpAccess.of(TOKEN, "a.example, https://Ukehi.example:8443/x/");

    private final FakeMember member = new FakeMember();
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final HttpClient client = HttpClient.newHttpClient();
    private HttpEndpoint endpoint;

    @BeforeEach
    void open() throws IOException
    {
        endpoint = open(0, ACCESS, MAX_REQUEST_NS);
    }

    private HttpEndpoint open(final int port, final HttpAccess access, final long maxRequestNs) throws IOException
    {
        final InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        return new HttpEndpoint(address, address, member, access, "test-http", errors::add, maxRequestNs);
    }

    @AfterEach
    void close()
    {
        endpoint.close();
        client.close();
    }

    private HttpResponse<String> ask(final String method, final String path, final String... headers) throws Exception
    {
        final HttpRequest.Builder request = HttpRequest.newBuilder(
            URI.create("http://localhost:" + endpoint.port() + path))
            .method(method, HttpRequest.BodyPublishers.noBody());
        return client.send(
            (headers.length > 0 ? request.headers(headers) : request).build(), HttpResponse.BodyHandlers.ofString());
    }

    private Socket connect() throws IOException
    {
        final Socket socket = new Socket(InetAddress.getLoopbackAddress(), endpoint.port());
        socket.setSoTimeout(20_000);
        return socket;
    }

    private static void send(final Socket socket, final String text) throws IOException
    {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        socket.getOutputStream().flush();
    }

    /** First line of the answer; null if the connection was closed without one. */
    private static String firstLine(final Socket socket) throws IOException
    {
        try
        {
            return new BufferedReader(
                new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII)).readLine();
        }
        catch (final SocketException ignore)
        {
            // Closed with bytes left that the server has not read.
            return null;
        }
    }

    @Test
    void shouldAnswerProbesWithCodes() throws Exception
    {
        assertEquals(200, ask("GET", "/health/live").statusCode());
        assertEquals(200, ask("GET", "/health/ready").statusCode());
        member.readinessProblem = "the member knows no leader";
        assertEquals(200, ask("GET", "/health/live").statusCode());
        final HttpResponse<String> answer = ask("GET", "/health/ready");
        assertEquals(503, answer.statusCode());
        assertEquals("the member knows no leader\n", answer.body());
        member.livenessProblem = "the member has stopped";
        assertEquals(503, ask("GET", "/health/live").statusCode());
    }

    @Test
    void shouldReportWhatAHandlerThrowsAndAnswerWithAnError() throws Exception
    {
        member.fault = new NoSuchMethodError("of a test");
        assertEquals(500, ask("GET", "/metrics").statusCode());
        assertEquals(List.of(member.fault), errors.stream().map(Throwable::getCause).toList());
        member.fault = null;
        assertEquals(200, ask("GET", "/metrics").statusCode());
    }

    @Test
    void shouldServeStatusAsJsonAndMetricsAsPrometheusReadsThem() throws Exception
    {
        final HttpResponse<String> status = ask("GET", "/status?pretty");
        assertEquals("{\"role\":\"leader \\\"1\\\"\"}\n", status.body());
        assertEquals("application/json", status.headers().firstValue("Content-Type").orElseThrow());
        member.status = null;
        assertEquals(503, ask("GET", "/status").statusCode());
        final HttpResponse<String> metrics = ask("GET", "/metrics");
        assertEquals("""
            # HELP ukehi_errors_total By kind
            # TYPE ukehi_errors_total counter
            ukehi_errors_total{kind="a\\"b"} 2.0
            # HELP ukehi_term Current term
            # TYPE ukehi_term gauge
            ukehi_term 7.0
            """, metrics.body());
        assertTrue(metrics.headers().firstValue("Content-Type").orElseThrow().startsWith("text/plain; version=0.0.4"));
    }

    @ParameterizedTest
    @CsvSource({"GET,/nothing,404", "GET,/health,404", "GET,/status/../status,404", "HEAD,/status,200",
        "POST,/status,405", "DELETE,/,405", "GET,/admin/step-down,405", "GET,/page.js,200", "GET,/../page.js,404"})
    void shouldRefuseWhatItDoesNotServe(final String method, final String path, final int code) throws Exception
    {
        assertEquals(code, ask(method, path).statusCode());
    }

    @Test
    void shouldAdministerOnlyWithTheToken() throws Exception
    {
        final String path = "/admin/replace?member=3&address=4%3Dlocalhost%3A9004%3A9104";
        assertEquals(401, ask("POST", path).statusCode());
        assertEquals(401, ask("POST", path, "Authorization", "Bearer another token").statusCode());
        assertEquals(401, ask("POST", path, "Authorization", TOKEN).statusCode());
        assertEquals(List.of(), member.requests);
        final HttpResponse<String> answer = ask("POST", path, "Authorization", "Bearer " + TOKEN);
        assertEquals("done\n", answer.body());
        assertEquals(List.of("REPLACE_MEMBER 3 4=localhost:9004:9104"), member.requests);
        assertEquals(404, ask("POST", "/admin/nothing", "Authorization", "Bearer " + TOKEN).statusCode());
        assertEquals(400, ask("POST", "/admin/remove?member=x", "Authorization", "Bearer " + TOKEN).statusCode());
        member.isWilling = false;
        assertEquals(409, ask("POST", "/admin/step-down", "Authorization", "Bearer " + TOKEN).statusCode());
    }

    @Test
    void shouldSayWhetherABackupWillCome() throws Exception
    {
        assertEquals(401, ask("POST", "/admin/backup").statusCode());
        final String[] token = {"Authorization", "Bearer " + TOKEN};
        final HttpResponse<String> awaited = ask("POST", "/admin/backup", token);
        assertEquals(202, awaited.statusCode());
        assertTrue(awaited.body().contains("\"index\":7"), awaited.body());
        assertEquals(400, ask("POST", "/admin/backup?index=-1", token).statusCode());
        member.backup = ServedMember.Backup.refused("no snapshots");
        final HttpResponse<String> refused = ask("POST", "/admin/backup?index=7", token);
        assertEquals(409, refused.statusCode());
        assertEquals("no snapshots\n", refused.body());
    }

    /** Content of a backup that knows whether it was closed. */
    private static final class Content extends ByteArrayInputStream
    {
        private volatile boolean isClosed;

        Content(final int length)
        {
            super(new byte[length]);
        }

        @Override
        public void close()
        {
            isClosed = true;
        }
    }

    private Content serve(final int length, final long bytesPerSecond)
    {
        final Content content = new Content(length);
        member.backup = new ServedMember.Backup(null, 7, false, content, length, bytesPerSecond);
        return content;
    }

    @Tag("long")
    @Test
    void shouldGiveABackupMoreTimeThanAnotherRequest() throws Exception
    {
        endpoint.close();
        endpoint = open(0, ACCESS, TimeUnit.SECONDS.toNanos(2));
        final int length = 6 * 1024 * 1024;
        final Content content = serve(length, length / 3);
        assertEquals(length, ask("POST", "/admin/backup", "Authorization", "Bearer " + TOKEN).body().length());
        Await.await(60, () -> content.isClosed);
    }

    @Test
    void shouldGiveUpABackupWhenTheClientDoesNotReadIt() throws Exception
    {
        final Content content = serve(64 * 1024 * 1024, 1 << 30);
        try (Socket socket = connect())
        {
            send(socket, "POST /admin/backup HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n" +
                "Authorization: Bearer " + TOKEN + "\r\n\r\n");
            assertEquals('H', socket.getInputStream().read());
            assertEquals(409, ask("POST", "/admin/backup", "Authorization", "Bearer " + TOKEN).statusCode());
            Await.await(60, () -> content.isClosed);
        }
        serve(10, 1 << 30);
        assertEquals(200, ask("POST", "/admin/backup", "Authorization", "Bearer " + TOKEN).statusCode());
    }

    @Test
    void shouldRefusePagesOfOtherOrigins() throws Exception
    {
        final String[] own = {
            "Authorization", "Bearer " + TOKEN, "Origin", "http://localhost:" + endpoint.port()};
        assertEquals(200, ask("POST", "/admin/step-down", own).statusCode());
        final String[] foreign = {"Authorization", "Bearer " + TOKEN, "Origin", "http://localhost:1"};
        assertEquals(403, ask("POST", "/admin/step-down", foreign).statusCode());
        assertEquals(List.of("STEP_DOWN 0 "), member.requests);
        // A browser asks first, and must not be allowed to send the token.
        final HttpResponse<String> preflight = ask("OPTIONS", "/admin/step-down", "Origin", "http://localhost:1");
        assertEquals(405, preflight.statusCode());
        assertTrue(preflight.headers().map().keySet().stream().noneMatch(name -> name.startsWith("access-control")));
    }

    @Test
    void shouldAnswerOnlyToNamesOfThisMachineWhenOnLoopback() throws Exception
    {
        try (Socket socket = connect(); Socket other = connect())
        {
            send(socket, "GET /status HTTP/1.1\r\nHost: elsewhere.example:9101\r\n\r\n");
            assertTrue(firstLine(socket).startsWith("HTTP/1.1 421"));
            send(other, "GET /status HTTP/1.1\r\nHost: 127.0.0.1:9101\r\n\r\n");
            assertEquals("HTTP/1.1 200 OK", firstLine(other));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "ukehi.example,  https://ukehi.example:8443, cross-site,  200",
        "UKEHI.example., https://ukehi.example,      none,        200",
        "localhost:9101, http://a.example,           none,        200",
        "localhost:9101, https://unnamed.example,    same-origin, 200",
        "localhost:9101, https://unnamed.example,    same-site,   403",
        "a.example,      http://a.example.org,       cross-site,  403",
        "other.example,  http://other.example,       same-origin, 421"})
    void shouldWorkBehindAProxy(final String host, final String origin, final String site, final int code)
        throws Exception
    {
        try (Socket socket = connect())
        {
            send(socket, "POST /admin/step-down HTTP/1.1\r\nHost: " + host + "\r\nOrigin: " + origin +
                "\r\nSec-Fetch-Site: " + site + "\r\nX-Forwarded-Host: localhost\r\nAuthorization: Bearer " + TOKEN +
                "\r\nContent-Length: 0\r\n\r\n");
            assertEquals(code, Integer.parseInt(firstLine(socket).split(" ")[1]));
        }
    }

    @Test
    void shouldRefuseEveryOperatorWhenThereIsNoToken() throws Exception
    {
        endpoint.close();
        endpoint = open(0, HttpAccess.of(null, null), MAX_REQUEST_NS);
        assertEquals(403, ask("POST", "/admin/step-down", "Authorization", "Bearer null").statusCode());
        assertEquals(List.of(), member.requests);
    }

    @Test
    void shouldEndATokenWhenItsFileIsReplacedOrRemoved(@TempDir final Path directory) throws Exception
    {
        final Path file = Files.writeString(directory.resolve("http.token"), TOKEN + "\n");
        final String next = "the token after a leak";
        endpoint.close();
        endpoint = open(0, HttpAccess.of("@" + file, null), MAX_REQUEST_NS);
        assertEquals(List.of(200, 401), List.of(stepDown(TOKEN), stepDown(next)));

        Files.writeString(file, next + "\r\n");
        assertEquals(List.of(401, 200), List.of(stepDown(TOKEN), stepDown(next)));

        Files.writeString(file, "short");
        assertEquals(List.of(403, 403), List.of(stepDown("short"), stepDown(next)));

        Files.delete(file);
        assertEquals(List.of(403, 403), List.of(stepDown(TOKEN), stepDown(next)));
    }

    private int stepDown(final String token) throws Exception
    {
        return ask("POST", "/admin/step-down", "Authorization", "Bearer " + token).statusCode();
    }

    @Test
    void shouldCloseAConnectionWhenItsRequestTakesTooLong() throws Exception
    {
        try (Socket slow = connect(); Socket normal = connect())
        {
            send(slow, "GET /health/live HTTP/1.1\r\nHost: localhost\r\nX-Slow: ");
            send(normal, "GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n");
            assertEquals("HTTP/1.1 200 OK", firstLine(normal));
            assertNull(firstLine(slow));
        }
    }

    @Test
    @Tag("long")
    void shouldEndARequestWhenTheMemberTakesTooLong() throws Exception
    {
        member.isHeld = true;
        try (Socket socket = connect())
        {
            send(socket, "GET /health/ready HTTP/1.1\r\nHost: localhost\r\n\r\n");
            assertEquals("HTTP/1.1 503 Service Unavailable", firstLine(socket));
        }
        member.isHeld = false;
        assertEquals(200, ask("GET", "/health/ready").statusCode());
    }

    @Test
    void shouldCloseAConnectionWhenItsHeadersAreTooLong() throws Exception
    {
        try (Socket socket = connect())
        {
            send(socket, "GET /health/live HTTP/1.1\r\nHost: localhost\r\n");
            final String header = "X-Long: " + "x".repeat(8000) + "\r\n";
            final IOException ended = assertThrows(IOException.class, () ->
            {
                for (int i = 0; i < 10_000; i++)
                {
                    send(socket, header);
                }
            });
            assertTrue(ended instanceof SocketException, ended.toString());
        }
        assertEquals(200, ask("GET", "/health/live").statusCode());
    }

    @Test
    void shouldCloseManyUnfinishedRequests() throws Exception
    {
        final List<Socket> sockets = new ArrayList<>();
        try
        {
            for (int i = 0; i < TcpLimits.MACHINE.answers() + 8; i++)
            {
                sockets.add(connect());
                send(sockets.getLast(), "GET ");
            }
            // Each is closed when its time is over.
            for (final Socket socket : sockets)
            {
                assertNull(firstLine(socket));
            }
            assertEquals(200, ask("GET", "/health/live").statusCode());
        }
        finally
        {
            CloseHelper.quietCloseAll(sockets);
        }
    }

    @Test
    void shouldFailWhenThePortIsTaken()
    {
        assertThrows(BindException.class, () -> open(endpoint.port(), HttpAccess.of(null, null), MAX_REQUEST_NS));
    }

    @Test
    void shouldFreeThePortWhenClosed() throws Exception
    {
        final int port = endpoint.port();
        ask("GET", "/health/live");
        endpoint.close();
        endpoint = open(port, HttpAccess.of(null, null), MAX_REQUEST_NS);
        assertEquals(200, ask("GET", "/health/live").statusCode());
    }

    @Test
    void shouldNameItsSchemeAndTakeItInAnyCase() throws Exception
    {
        assertEquals(List.of("Bearer realm=\"ukehi\""),
            ask("POST", "/admin/step-down").headers().allValues("WWW-Authenticate"));
        assertEquals(200, ask("POST", "/admin/step-down", "Authorization", "bearer " + TOKEN).statusCode());
        assertEquals(401, ask("POST", "/admin/step-down", "Authorization", "bearer A token of a test").statusCode());
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {
        "GET /status HTTP/1.1\r\nHost: localhost\r\nX: a",
        "GET /status HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\n"})
    void shouldAnswerProbesWhileOtherRequestsAreUnfinished(final String unfinished) throws Exception
    {
        endpoint.close();
        endpoint = open(0, ACCESS, TimeUnit.HOURS.toNanos(1));
        final List<Socket> sockets = new ArrayList<>();
        try
        {
            // More than the endpoint has threads.
            for (int i = 0; i < 300; i++)
            {
                sockets.add(connect());
                send(sockets.getLast(), unfinished);
                try (Socket probe = connect())
                {
                    send(probe, "GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n");
                    assertEquals("HTTP/1.1 200 OK", firstLine(probe), "beside " + sockets.size());
                }
            }
        }
        finally
        {
            CloseHelper.quietCloseAll(sockets);
        }
    }

    @Test
    void shouldAnswerAProbeWhenNoThreadCanBeStartedAndSlowRequestsHaveTheOthers() throws Exception
    {
        endpoint.close();
        endpoint = open(0, ACCESS, TimeUnit.HOURS.toNanos(1));
        endpoint.workers.setThreadFactory(NoThreads.FACTORY);
        try (Socket slow = connect())
        {
            send(slow, "GET /status HTTP/1.1\r\nHost: localhost\r\nX: a");
            await(() -> 1 == endpoint.unfinishedCount());
            try (Socket probe = connect())
            {
                send(probe, "GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n");
                assertEquals("HTTP/1.1 200 OK", firstLine(probe));
            }
            assertNull(firstLine(slow));
        }
    }

    /** The JDK's server alone would keep each of them for 30 s. */
    @ParameterizedTest
    @ValueSource(strings = {"", "GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n"})
    void shouldCloseTheOldestWhenIdleConnectionsPileUp(final String request) throws Exception
    {
        final List<Socket> sockets = new ArrayList<>();
        try
        {
            for (int i = 0; i < TcpLimits.MACHINE.connections() + 8; i++)
            {
                sockets.add(connect());
                send(sockets.getLast(), request);
                assertTrue(request.isEmpty() || 'H' == sockets.getLast().getInputStream().read());
            }
            assertEquals(200, ask("GET", "/health/live").statusCode());
            final String rest = new String(sockets.get(1).getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            assertEquals(request.isEmpty(), rest.isEmpty());
        }
        finally
        {
            CloseHelper.quietCloseAll(sockets);
        }
    }
}
