package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Repository;
import io.ukehi.example.Manual;
import io.ukehi.internal.cli.Tool;
import io.ukehi.internal.settings.Settings;
import io.ukehi.kv.KvStateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the handwritten parts of the reference say about settings is so. */
class SettingsPageTest
{
    private final String page = Manual.page("reference/settings.md");

    @Test
    void shouldRequireTheMembersAndTheOwnId()
    {
        final NodeContext none = new NodeContext(Map.of());
        assertTrue(assertThrows(ConfigurationException.class, none::conclude).getMessage().contains(
            NodeContext.MEMBERS_PROP_NAME + ": "));
        final NodeContext noId = new NodeContext(Map.of("UKEHI_MEMBERS", "1=localhost:9001:9101"));
        assertTrue(assertThrows(ConfigurationException.class, noId::conclude).getMessage().contains(
            NodeContext.MEMBER_ID_PROP_NAME + " = 0: "));
    }

    @Test
    void shouldShowHowAnEnvironmentVariableIsNamed()
    {
        assertTrue(page.contains("`-D" + NodeContext.SESSION_LIMIT_PROP_NAME + "=256`"));
        assertTrue(page.contains("`" + Settings.environmentName(NodeContext.SESSION_LIMIT_PROP_NAME) + "=256`"));
    }

    @Test
    void shouldAnswerTheWrongFileAsShown(@TempDir final Path directory) throws IOException
    {
        final Path file = directory.resolve("node.properties");
        Files.writeString(file, block("properties"));
        final NodeContext context = NodeContext.load(file).stateMachine(new KvStateMachine());
        final ConfigurationException ex = assertThrows(ConfigurationException.class, context::conclude);
        assertEquals(block("text").strip(), ex.getMessage().replace(directory + "/", ""));
    }

    private String block(final String kind)
    {
        final Matcher matcher = Pattern.compile("(?s)```" + kind + "\n(.*?)```").matcher(page);
        assertTrue(matcher.find());
        return matcher.group(1);
    }

    @Test
    void shouldSampleSettingsThatLackOnlyTheCertificates(@TempDir final Path directory) throws IOException
    {
        final String sample = Manual.read(Repository.ROOT.resolve("src/main/dist/node.properties"));
        final Path file = Files.writeString(directory.resolve("node.properties"),
            sample.replace("/etc/ukehi/security", directory.resolve("pki/cluster").toString()));
        final NodeContext first = NodeContext.load(file).stateMachine(new KvStateMachine());
        final String refusal = assertThrows(ConfigurationException.class, first::conclude).getMessage();
        assertTrue(refusal.contains("\"ukehi certificates pki cluster:member\""), refusal);

        Tool.run(0, "certificates", directory.resolve("pki").toString(), "cluster:member");
        assertTrue(NodeContext.load(file).stateMachine(new KvStateMachine()).conclude().parts.isSecured());
    }
}
