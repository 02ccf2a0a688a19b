package io.ukehi.internal.cli.common;

import io.ukehi.client.ClientContext;
import io.ukehi.node.NodeContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LocalMemberTest
{
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"10", "010", "08", "+7", "1k"})
    void shouldReadNumbersAsTheMemberDoes(final String number) throws IOException
    {
        final Path file = settings("ukehi.cluster.id=" + number + "\nukehi.group.id=" + number);
        final ClientContext client = new ClientContext();
        assertTrue(new LocalMember(Map.of(), List.of(file)).applyTo(client));

        final NodeContext member = NodeContext.load(file);
        assertEquals(member.clusterId(), client.clusterId());
        assertEquals(member.groupId(), client.groupId());
    }

    @Test
    void shouldFindTheMembersHttpPortWhenItsIdHasALeadingZero() throws IOException
    {
        final Path file = settings("ukehi.member.id=01\nukehi.http.endpoint=127.0.0.1:8080");
        assertEquals(8080, new LocalMember(Map.of(), List.of(file)).httpAddress(1, "127.0.0.1", 9101).getPort());
    }

    @Test
    void shouldNameTheSettingWhenItIsNoNumber() throws IOException
    {
        final LocalMember local = new LocalMember(Map.of(), List.of(settings("ukehi.cluster.id=blue")));
        final String message =
            assertThrows(IllegalStateException.class, () -> local.applyTo(new ClientContext())).getMessage();
        assertTrue(message.contains("ukehi.cluster.id = 'blue'"), message);
    }

    @Test
    void shouldLendItsCertificateOnlyForItsOwnCluster() throws IOException
    {
        Files.createFile(directory.resolve("tls.key"));
        final LocalMember member =
            new LocalMember(Map.of(), List.of(settings("ukehi.security.dir='" + directory + "'")));
        final ClientContext own = new ClientContext().endpoints("1=127.0.0.1:9101");
        final ClientContext other = new ClientContext().endpoints("1=127.0.0.1:9102");
        member.lendCertificateWithinCluster(own);
        member.lendCertificateWithinCluster(other);

        assertEquals(directory.toString(), own.securityDirectoryName());
        assertNull(other.securityDirectoryName());
    }

    @Test
    void shouldLendNoCertificateWhenSecurityIsOff() throws IOException
    {
        final ClientContext client = new ClientContext();
        assertTrue(new LocalMember(Map.of(), List.of(settings("ukehi.security.dir=off"))).applyTo(client));
        assertNull(client.securityDirectoryName());
    }

    @Test
    void shouldKeepQuotesInTheFileOfSettingsAsTheMemberDoes() throws IOException
    {
        final Path file = settings("ukehi.http.token=\"0123456789abcdef\"");
        assertEquals(
            "\"0123456789abcdef\"", new LocalMember(Map.of(), List.of(file)).literal("ukehi.http.token", ""));
    }

    @Test
    void shouldDropQuotesInTheFileOfVariablesAsSystemdDoes() throws IOException
    {
        final Path file = Files.writeString(directory.resolve("ukehi"), "UKEHI_A=\"one\"\nUKEHI_B='two'\n");
        assertEquals(Map.of("UKEHI_A", "one", "UKEHI_B", "two"), LocalMember.variables(file));
    }

    @Test
    void shouldAskAtTheClientPortWhenTheMembersIdIsNoNumber() throws IOException
    {
        final Path file = settings("ukehi.http.endpoint=127.0.0.1:8080");
        final LocalMember local = new LocalMember(Map.of("UKEHI_MEMBER_ID", "ukehi-0"), List.of(file));
        assertEquals(9101, local.httpAddress(1, "127.0.0.1", 9101).getPort());
        assertEquals(9102, local.httpAddress(2, "127.0.0.1", 9102).getPort());
    }

    private Path settings(final String lines) throws IOException
    {
        return Files.writeString(directory.resolve("node.properties"), "ukehi.members=1=127.0.0.1:9001:9101\n" + lines);
    }
}
