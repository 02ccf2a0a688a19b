package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.settings.Settings;
import io.ukehi.internal.settings.SettingsFile;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.log.Durability;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files of settings as people and their editors write them. */
class SettingsFileTest
{
    /** In the locale POSIX, a JVM takes only ASCII in the names of files. */
    private static final String DATA = "UTF-8".equals(System.getProperty("sun.jnu.encoding")) ? "/daten-ü" : "/daten";

    @TempDir
    private Path directory;

    private Path file;
    private String clean;

    @BeforeEach
    void name()
    {
        file = directory.resolve("node.properties");
        clean = "# Größe\nukehi.member.id=1\nukehi.members=1=localhost:9001:9101\nukehi.data.dir=" + directory +
            DATA + "\n";
    }

    @Test
    void shouldWarnOfASettingThatStandsTwiceAndOfVariablesWithoutEffect() throws IOException
    {
        Files.writeString(file, clean + "ukehi.member.id=1\n");
        assertEquals(
            List.of("ukehi.member.id stands twice (" + file + ", line 5), so line 2 has no effect. Remove one of " +
            "the two"),
            NodeContext.load(file).settingsWarnings().stream().filter(text -> text.contains("twice")).toList());

        final Settings settings = new Settings(NodeContext.ALL, Map.of(
            "UKEHI_KEY_RETENTION", "24h", "UKEHI_DATADIR", "a", "UKEHI_JAVA_OPTS", "", "UKEHI_PORT_9101_UDP", "",
            "UKEHI_CLIENT_ENDPOINTS", "", "UKEHI_MEMBER_ID", "1"));
        assertEquals(2, settings.ignoredVariables().size());
        settings.setAll(Map.of("ukehi.data.dir", "a"));
        assertEquals(List.of("Ukehi ignores the environment variable UKEHI_KEY_RETENTION: there is no such setting; " +
            "the nearest is UKEHI_KEYS_RETENTION"), settings.ignoredVariables());
    }

    private void assertReadAsClean() throws IOException
    {
        final NodeContext context = NodeContext.load(file).stateMachine(new KvStateMachine()).conclude();
        assertEquals(1, context.memberId());
        assertEquals(9101, context.ownAddress().clientPort());
        assertEquals(directory + DATA, context.dataDirectoryName());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void shouldReadAFileWithItsMarkAtTheBeginning(final String charset) throws IOException
    {
        Files.write(file, ("\uFEFF" + clean).getBytes(Charset.forName(charset)));
        assertReadAsClean();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
    void shouldNameTheFileAndTheRemedyWhenUtf16HasNoMark(final String charset) throws IOException
    {
        Files.write(file, clean.getBytes(Charset.forName(charset)));
        final String problem = problems().getFirst();
        assertTrue(problem.startsWith(file + ", line ") && problem.contains("is not in UTF-8: save"), problem);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\r\n", "\r", "\t\r\n", "\n\n  "})
    void shouldReadAFileWhateverEndsItsLines(final String end) throws IOException
    {
        Files.writeString(file, clean.replace("\n", end));
        assertReadAsClean();
    }

    @Test
    void shouldPassOverACommentInAnotherEncoding() throws IOException
    {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes("  ! für Büro\n".getBytes(StandardCharsets.ISO_8859_1));
        bytes.writeBytes(clean.getBytes(StandardCharsets.UTF_8));
        Files.write(file, bytes.toByteArray());
        assertReadAsClean();
    }

    @Test
    void shouldNameTheLineOfAValueInAnotherEncoding() throws IOException
    {
        Files.write(file, clean.replace(DATA, "/daten-ü").getBytes(StandardCharsets.ISO_8859_1));
        final List<String> problems = problems();
        assertTrue(problems.get(0).startsWith(file + ", line 4: is not in UTF-8"), problems.toString());
    }

    private List<String> problems() throws IOException
    {
        final NodeContext context = NodeContext.load(file).stateMachine(new KvStateMachine());
        return assertThrows(ConfigurationException.class, context::conclude).problems();
    }

    @Test
    void shouldNameTheLineOfASettingThatIsWrong() throws IOException
    {
        Files.writeString(file, clean + "\nukehi.session.limit=many\nukehi.sesion.timeout=3s\n");
        final List<String> problems = problems();
        assertEquals(2, problems.size(), problems.toString());
        assertTrue(problems.stream().anyMatch(problem -> problem.startsWith("ukehi.session.limit = 'many'") &&
            problem.endsWith("(" + file + ", line 6)")), problems.toString());
        assertTrue(problems.stream().anyMatch(problem -> problem.startsWith("ukehi.sesion.timeout: there is no") &&
            problem.endsWith("(" + file + ", line 7)")), problems.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"Secret0123456789", "Secret0123456789==", "Secret:0123456789", "Secret\\ 0123456789",
        "ukehi-Secret0123456789", "ukehi.http.tokenSecret0123456789=", "ukehi.http.token=Secret0123456789\u00fc",
        "ukehi.session.limit=5ukehi.http.token=Secret0123456789", "ukehi.session.limit=5ukehi.http.token='Secret0123'",
        "ukehi.session.limit=5ukehi.http.token = Secret0123456789"})
    void shouldNameTheLineAndNotShowItWhenItMayHaveASecret(final String line) throws IOException
    {
        Files.writeString(file, clean);
        Files.writeString(file, line, StandardCharsets.ISO_8859_1, StandardOpenOption.APPEND);
        final List<String> problems = problems();
        assertEquals(1, problems.size(), problems::toString);
        assertTrue(problems.getFirst().contains(file + ", line 5"), problems::toString);
        assertFalse(problems.getFirst().contains("Secret"), problems::toString);
    }

    @ParameterizedTest
    @CsvSource({
        "C:\\new\\table,          C:\\new\\table",
        "C:\\users\\ukehi,        C:\\users\\ukehi",
        "C:\\\\new\\\\table,      C:\\new\\table",
        "C:\\data\\,              C:\\data\\",
        "/data/gr\\u00f6\\u00dfe, /data/größe",
        "/data/a\\=b\\ c\\/d,      /data/a=b c/d",
    })
    void shouldTakeABackslashForItselfWhereItIsNoEscape(final String written, final String meant) throws IOException
    {
        Files.writeString(file, "ukehi.data.dir=" + written + "\nukehi.member.id=1\n");
        assertEquals(meant, SettingsFile.read(file).properties().get("ukehi.data.dir"));
        assertEquals("1", SettingsFile.read(file).properties().get("ukehi.member.id"));
    }

    @Test
    void shouldTakeUnitsAndWordsAsPeopleWriteThem() throws IOException
    {
        Files.writeString(file, clean + "ukehi.segment.length = 128 MB\nukehi.max.append.length: 512KiB\n" +
            "ukehi.session.timeout=7 S\nukehi.repair.timeout=900 ms\nukehi.read.lease=True\nukehi.durability=every\n");
        final NodeContext context = NodeContext.load(file).stateMachine(new KvStateMachine()).conclude();
        assertEquals(128 * 1024 * 1024, context.segmentLength());
        assertEquals(512 * 1024, context.maxAppendLength());
        assertEquals(7_000_000_000L, context.sessionTimeoutNs());
        assertEquals(900_000_000L, context.repairTimeoutNs());
        assertTrue(context.readLease());
        assertEquals(Durability.EVERY, context.durability());
    }

    @Test
    void shouldGoOnWithAListInTheNextLine() throws IOException
    {
        Files.writeString(file, "ukehi.members=1=a:1:2,\\\n    2=b:1:2,\\ \n    3=c:1:2\nukehi.member.id : 1");
        assertEquals("1=a:1:2,2=b:1:2,3=c:1:2", SettingsFile.read(file).properties().get("ukehi.members"));
        assertEquals("1", SettingsFile.read(file).properties().get("ukehi.member.id"));
    }
}
