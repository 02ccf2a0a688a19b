package io.ukehi.internal.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Programs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a browser makes of the page. Skipped where there is no Chromium. */
@Timeout(120)
class PageTest
{
    private static final String MARKUP = "<img src=x onerror=\"document.title='run'\"><b>bold</b>";

    @TempDir
    private Path directory;

    private static Map<String, Object> status(final int id, final String role)
    {
        final Map<String, Object> status = new HashMap<>(Map.of(
            "memberId", id, "clusterId", 1, "role", role, "term", 7, "leaderId", 1, "commitIndex", 1200,
            "leaderCommitIndex", 1200, "appliedIndex", 1200));
        status.put("clusterIdentity", "00000000000000ab");
        status.put("damagedIndex", 0);
        status.put("doubtfulTo", 0);
        for (final String name : List.of("Loaded", "Received", "Sent"))
        {
            status.put("snapshot" + name + "Percent", -1);
        }
        status.put("snapshotTakenBytes", -1);
        status.put("commitTimes", Map.of("boundsNs", List.of(1000), "counts", List.of(5, 0)));
        status.put("forceTimes", Map.of("boundsNs", List.of(1000), "counts", List.of(5, 0)));
        return status;
    }

    private static ServedMember.Neighbour neighbour(final int id, final int port, final String state)
    {
        return new ServedMember.Neighbour(
            id, "localhost", port, Map.of("address", "localhost:1:" + port, "state", state));
    }

    /** The document after a moment, as text. */
    private String documentOf(final HttpEndpoint endpoint) throws IOException, InterruptedException
    {
        final Path output = directory.resolve("document.html");
        final List<String> command = new ArrayList<>(List.of(
            Programs.assumeInstalled("chromium"), "--headless", "--disable-gpu", "--disable-dev-shm-usage",
            // The browser must talk to nobody but this test.
            "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update",
            "--disable-sync", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE localhost, EXCLUDE 127.0.0.1",
            "--user-data-dir=" + directory.resolve("profile"), "--virtual-time-budget=4000", "--dump-dom",
            "http://localhost:" + endpoint.port() + "/"));
        if ("root".equals(System.getProperty("user.name")))
        {
            // Chromium does not start as root with its sandbox.
            command.add(1, "--no-sandbox");
        }
        final Process browser = new ProcessBuilder(command)
            .redirectOutput(output.toFile())
            .redirectError(directory.resolve("errors").toFile())
            .start();
        try
        {
            assertTrue(browser.waitFor(60, TimeUnit.SECONDS), "the browser does not end");
        }
        finally
        {
            browser.destroyForcibly();
        }
        return Files.readString(output, StandardCharsets.UTF_8);
    }

    @Test
    @Tag("long")
    void shouldShowMembersAndKeepTheirTextsAsText() throws Exception
    {
        final FakeMember leader = new FakeMember();
        final FakeMember other = new FakeMember();
        leader.status = status(1, "leader");
        other.status = status(2, MARKUP);
        other.status.put("damagedIndex", 42);
        final InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (HttpEndpoint second = new HttpEndpoint(
                address, address, other, HttpAccess.of(null, null), "second", Throwable::printStackTrace);
            HttpEndpoint first = new HttpEndpoint(
                address, address, leader, HttpAccess.of("a token of a test", null), "first",
                Throwable::printStackTrace))
        {
            leader.neighbours = List.of(
                neighbour(1, first.port(), "voter"), neighbour(2, second.port(), "voter"), neighbour(3, 1, "voter"));
            leader.events = List.of(Map.of("timeMs", 0L, "level", "ERROR", "text", MARKUP, "count", 3L));
            final String document = documentOf(first);
            assertTrue(document.contains("Member 1 leads in term 7; look at member 2, 3"), document);
            assertTrue(document.contains("Entry 42 is damaged"), document);
            assertTrue(document.contains("Its HTTP endpoint does not answer"), document);
            assertEquals(3, document.split("&lt;b&gt;bold", -1).length, "twice as text");
            assertFalse(document.contains("<b>bold"), document);
            assertFalse(document.contains("<title>run"), document);
        }
    }
}
