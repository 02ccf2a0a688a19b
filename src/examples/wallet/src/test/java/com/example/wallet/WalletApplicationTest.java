package com.example.wallet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.node.NodeContext;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs the whole service as a cluster of one member, on free ports. */
@Tag("long")
class WalletApplicationTest
{
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static ConfigurableApplicationContext service;

    @BeforeAll
    static void start(@TempDir final Path directory)
    {
        service = SpringApplication.run(WalletApplication.class, "--server.port=0", "--ukehi.member-id=1",
            "--ukehi.members=" + NodeContext.membersOnFreePorts(1), "--ukehi.data-dir=" + directory,
            "--logging.level.root=error", "--spring.main.banner-mode=off");
    }

    @AfterAll
    static void stop()
    {
        service.close();
    }

    /** The texts have single quotes in place of the double quotes of JSON. */
    private static void expect(final int status, final String part, final String request, final String json)
        throws Exception
    {
        final String[] words = request.split(" ");
        final String port = service.getEnvironment().getProperty("local.server.port");
        final HttpResponse<String> response = HTTP.send(
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + words[1]))
                .header("Content-Type", "application/json")
                .method(words[0], HttpRequest.BodyPublishers.ofString(json.replace('\'', '"'))).build(),
            HttpResponse.BodyHandlers.ofString());
        assertEquals(status, response.statusCode(), response.body());
        assertTrue(response.body().contains(part.replace('\'', '"')), response.body());
    }

    @Test
    void shouldApplyARequestOnce() throws Exception
    {
        final String deposit = "{'key':'d1','account':'alice','amount':100}";
        expect(200, "{'status':'OK','value':100,'held':0,'repeated':false}", "POST /deposits", deposit);
        expect(200, "{'status':'OK','value':100,'held':0,'repeated':true}", "POST /deposits", deposit);
        expect(422, "Key reused", "POST /deposits", deposit.replace("100", "101"));
        expect(200, "{'status':'OK','value':100,", "DELETE /outcomes/d1", "");
        expect(200, "{'value':100,'held':0}", "GET /accounts/alice", "");
    }

    @Test
    void shouldNeverApplyARequestThatWasGivenUp() throws Exception
    {
        expect(200, "'status':'ABANDONED'", "DELETE /outcomes/d2?since=" + Instant.now(), "");
        expect(400, "yesterday", "DELETE /outcomes/d2?since=yesterday", "");
        expect(410, "Key settled", "POST /deposits", "{'key':'d2','account':'bob','amount':1}");
        expect(422, "NO_SUCH_ACCOUNT", "GET /accounts/bob", "");
    }

    @Test
    void shouldNotCancelARequestWhenACustomerPollsItsOutcome() throws Exception
    {
        expect(404, "", "GET /outcomes/d4", "");
        expect(200, "'repeated':false", "POST /deposits", "{'key':'d4','account':'dave','amount':1}");
    }

    @Test
    void shouldRememberARefusal() throws Exception
    {
        expect(422, "'detail':'NO_SUCH_ACCOUNT'", "POST /transfers", "{'key':'t1','from':'x','to':'y','amount':1}");
        expect(200, "'status':'NO_SUCH_ACCOUNT'", "DELETE /outcomes/t1", "");
    }

    @Test
    void shouldRejectARequestWithoutAKeyOrWithAFraction() throws Exception
    {
        expect(400, "", "POST /deposits", "{'account':'carol','amount':1}");
        expect(400, "", "POST /deposits", "{'key':'d3','account':'carol','amount':1.9}");
        expect(400, "1 to 255 bytes", "POST /deposits", "{'key':'','account':'carol','amount':1}");
    }
}
