package io.ukehi.node;

import io.ukehi.internal.http.HttpAddress;
import io.ukehi.internal.http.HttpToken;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class HttpSettingsTest
{
    @ParameterizedTest
    @CsvSource({"localhost,9101", "127.0.0.1:80,80", "[::1]:9300,9300", "::1,9101", "[::1],9101", "0.0.0.0,9101"})
    void shouldReadAnAddress(final String text, final int port)
    {
        final InetSocketAddress address = HttpAddress.parse(text, 9101);
        assertEquals(port, address.getPort());
        assertFalse(address.isUnresolved());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ":9101", "localhost:", "localhost:0", "localhost:65536", "localhost:http", "a b:1",
        "http://localhost:9101", "localhost:1:2"})
    void shouldRefuseAnythingElse(final String text)
    {
        assertNull(HttpAddress.parse(text, 9101));
    }

    @Test
    void shouldReadATokenFromTheSettingOrAFile(@TempDir final Path directory) throws IOException
    {
        final List<String> problems = new ArrayList<>();
        final Path file = directory.resolve("token");
        Files.writeString(file, "0123456789abcdef\n");
        assertEquals("0123456789abcdef", HttpToken.read("@" + file, problems));
        assertEquals("fedcba9876543210", HttpToken.read("fedcba9876543210", problems));
        assertNull(HttpToken.read(null, problems));
        assertNull(HttpToken.read("", problems));
        assertEquals(List.of(), problems);
    }

    @ParameterizedTest
    @ValueSource(strings = {"${UKEHI_ADMIN_TOKEN}", "\"${ADMIN_TOKEN:-none}\"", "$UKEHI_ADMIN_TOKEN",
        "%UKEHI_ADMIN_TOKEN%", "$(cat /etc/ukehi/token)", "{{ vault_ukehi_token }}", "<your admin token>",
        "prod-${ADMIN_TOKEN}", "CHANGE_ME_PLEASE_1234", "$env:UKEHI_ADMIN_TOKEN", "$ukehiAdminToken1",
        "prod-$UKEHI_ADMIN_TOKEN", "REPLACE_WITH_YOUR_TOKEN"})
    void shouldRefuseAPlaceholder(final String text, @TempDir final Path directory) throws IOException
    {
        final List<String> problems = new ArrayList<>();
        assertNull(HttpToken.read(text, problems));
        assertNull(HttpToken.read("@" + Files.writeString(directory.resolve("token"), text + "\n"), problems));
        assertEquals(2, problems.stream().filter(problem -> problem.startsWith("is a placeholder")).count());
    }

    @ParameterizedTest
    @ValueSource(strings = {"$2y$10$N9qo8uLOickgx2ZMRZoMye", "$Xk29fLq0Zr8TbWm4", "exchange-member-7f3a9c",
        "a%b<c>{d}$e(f)01234"})
    void shouldTakeARandomTokenWithSigns(final String text)
    {
        assertEquals(text, HttpToken.read(text, new ArrayList<>()));
    }

    @Test
    void shouldLeaveOutCommentsAndJoinTheLinesOfBase64(@TempDir final Path directory) throws IOException
    {
        final String token = "0123456789abcdef";
        final String wrapped = "Az+/".repeat(16);
        final Path file = directory.resolve("token");
        for (final List<String> textAndToken : List.of(
            List.of("# f\u00fcr ops\r\n\r\n" + token + "\r\n  #old-token\r\n", token),
            List.of("# long\n" + wrapped + "\n" + wrapped + "\nAB==\n", wrapped + wrapped + "AB=="),
            // Release 0.3.0 took a single line as it was.
            List.of("\n#" + token + " # x\n\n", "#" + token + " # x")))
        {
            Files.writeString(file, textAndToken.getFirst(), StandardCharsets.ISO_8859_1);
            assertEquals(textAndToken.getLast(), HttpToken.resolve("@" + file));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"old-secret-0123456789\nnew-secret-0123456789", "// ops\nsecret-0123456789",
        "# ops\n#secret-0123456789", "# ops\nsecret-0123456789 # new",
        "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef\n0123456789abcdef"})
    void shouldRefuseSeveralLinesWhenTheTokenIsNotClear(final String text, @TempDir final Path directory)
        throws IOException
    {
        final List<String> problems = new ArrayList<>();
        assertNull(HttpToken.read("@" + Files.writeString(directory.resolve("token"), text), problems));
        assertTrue(problems.getFirst().contains("leave only the token"), problems::toString);
        assertFalse(problems.getFirst().replace(directory.toString(), "").contains("0123456789"), problems::toString);

        assertNull(HttpToken.read(text, problems));
        assertTrue(problems.getLast().startsWith("the token has several lines"), problems::toString);
    }

    @Test
    void shouldRefuseAShortTokenWithoutTellingIt(@TempDir final Path directory) throws IOException
    {
        final List<String> problems = new ArrayList<>();
        final Path file = directory.resolve("token");
        Files.writeString(file, "guess\n");
        assertNull(HttpToken.read("guess", problems));
        assertNull(HttpToken.read("@" + file, problems));
        assertNull(HttpToken.read("@" + directory.resolve("missing"), problems));
        assertEquals(3, problems.size());
        assertFalse(problems.toString().contains("guess"), problems.toString());
    }

    @Test
    void shouldRefuseTheNameOfAFileAndTakeBase64WithSlashes(@TempDir final Path directory) throws IOException
    {
        final Path file = Files.writeString(directory.resolve("admin"), "0123456789abcdef\n");
        for (final String text : List.of(
            file.toString(), "\"" + file + "\"", directory.resolve("not/mounted").toString(),
            "./secrets/admin-of-ukehi", "~/.config/ukehi/admin", "secrets/ukehi-admin.token", "file:/run/secrets/ukehi",
            "$HOME/.ukehi/admin-of-all", "%APPDATA%\\ukehi\\admin", "ukehi-admin.token",
            "C:\\ProgramData\\ukehi\\admin"))
        {
            final List<String> problems = new ArrayList<>();
            assertNull(HttpToken.read(text, problems), text);
            assertTrue(problems.getFirst().contains("write @"), text);
        }
        assertEquals("/Xk29fLq/0Zr8+TbWm4=", HttpToken.read("/Xk29fLq/0Zr8+TbWm4=", new ArrayList<>()));
    }
}
