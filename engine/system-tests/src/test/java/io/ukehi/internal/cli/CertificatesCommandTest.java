package io.ukehi.internal.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.security.Authority;
import io.ukehi.internal.security.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificatesCommandTest
{
    @TempDir
    private Path directory;

    private String issue(final int expectedCode, final String authority)
    {
        return Tool.run(expectedCode, "certificates", directory.resolve(authority).toString(), "one:member");
    }

    @Test
    void shouldTellANewAuthorityFromARenewal()
    {
        assertTrue(issue(0, "pki").contains("made a NEW certificate authority"));
        assertFalse(issue(0, "pki").contains("ukehi:"));
    }

    @Test
    void shouldMakeCertificatesThatNeedNoRenewalForNineYears()
    {
        issue(0, "pki");

        assertFalse(Credentials.load(directory.resolve("pki/one"), true).firstToEnd()
            .isRenewalDue(Instant.now().plus(9 * 366, ChronoUnit.DAYS)));
    }

    @Test
    void shouldGiveOneTokenToAllMembersOfAClusterAndToNobodyElse() throws IOException
    {
        issue(0, "pki");
        issue(0, "next");
        final String token = Files.readString(directory.resolve("pki/one/http.token"));
        Tool.run(0, "certificates", directory.resolve("pki").toString(), "one:member", "two:member", "shop:write");

        assertEquals(token, Files.readString(directory.resolve("pki/one/http.token")));
        assertEquals(token, Files.readString(directory.resolve("pki/two/http.token")));
        assertNotEquals(token, Files.readString(directory.resolve("next/one/http.token")));
        assertFalse(Files.exists(directory.resolve("pki/shop/http.token")));
    }

    @Test
    void shouldGiveAMemberItsNameAsHostWhenNoHostsAreNamed()
    {
        Tool.run(0, "certificates", directory.toString(), "db1.example:member", "10.0.0.2:member", "a@b:member",
            "shop:write");

        assertEquals(List.of(List.of("db1.example"), List.of("10.0.0.2"), List.of(), List.of()),
            Stream.of("db1.example", "10.0.0.2", "a@b", "shop").map(directory::resolve).map(Authority::hostsOf)
                .toList());
    }

    @Test
    void shouldKeepTheNamedHostsAndTheNameWhenItRenews() throws CertificateException
    {
        Tool.run(0, "certificates", directory.toString(), "cluster:member:*.ukehi.svc.,host2, 10.0.0.3,[::1]");
        Tool.run(0, "certificates", directory.toString(), "cluster:member");

        assertEquals(List.of("*.ukehi.svc", "host2", "10.0.0.3", "0:0:0:0:0:0:0:1"),
            Authority.hostsOf(directory.resolve("cluster")));
        assertEquals("cluster", Credentials.load(directory.resolve("cluster"), true).ownName());
    }

    @ParameterizedTest
    @CsvSource({"one:member:host1:9101, without a port", "one:member:, must be a host name",
        "shop:write:host1, only a member's certificate has hosts"})
    void shouldWriteNothingWhenAHostIsWrong(final String holder, final String message)
    {
        assertTrue(Tool.run(2, "certificates", directory.resolve("pki").toString(), holder).contains(message));
        assertFalse(Files.exists(directory.resolve("pki")));
    }

    @Test
    void shouldMakeNoNewAuthorityOverItsHolders() throws IOException
    {
        issue(0, "pki");
        final String certificate = Files.readString(directory.resolve("pki/one/tls.crt"));
        Files.delete(directory.resolve("pki/ca.crt"));
        Files.delete(directory.resolve("pki/ca.key"));

        assertTrue(issue(1, "pki").contains("put ca.crt and ca.key back"));
        assertEquals(certificate, Files.readString(directory.resolve("pki/one/tls.crt")));
    }

    @Test
    void shouldExplainTheKeyOfAnotherAuthority() throws IOException
    {
        issue(0, "pki");
        issue(0, "next");
        Files.writeString(directory.resolve("pki/ca.key"), Files.readString(directory.resolve("next/ca.key")));

        assertTrue(issue(1, "pki").startsWith("ukehi: " + directory.resolve("pki/ca.key") + " is not the EC key"));
    }

    @Test
    void shouldSayThatARenewalChangesTheRole()
    {
        issue(0, "pki");

        assertTrue(Tool.run(0, "certificates", directory.resolve("pki").toString(), "one:read")
            .contains("one had another role than read"));
    }

    @Test
    void shouldNoticeThatTheDirectoryIsForgotten()
    {
        assertTrue(issue(2, "host1:member").contains("name the directory of the CA before"));
    }

    @Test
    void shouldTakeADirectoryInQuotes()
    {
        Tool.run(0, "certificates", "\"" + directory.resolve("pki") + "\"", "one:member");

        assertTrue(Files.exists(directory.resolve("pki/one/tls.key")));
    }

    @Test
    void shouldSayWhichAuthorityAHolderLosesByARenewal() throws IOException
    {
        issue(0, "pki");
        issue(0, "next");
        final String next = Files.readString(directory.resolve("next/ca.crt"));
        Files.writeString(directory.resolve("pki/one/ca.crt"), next, StandardOpenOption.APPEND);
        assertTrue(issue(0, "pki").contains("no longer has the CA 'CN=Ukehi CA "));

        Files.writeString(directory.resolve("pki/ca.crt"), next, StandardOpenOption.APPEND);
        issue(0, "pki");
        assertFalse(issue(0, "pki").contains("ukehi:"));
        assertTrue(Files.readString(directory.resolve("pki/one/ca.crt")).endsWith(next));
    }
}
