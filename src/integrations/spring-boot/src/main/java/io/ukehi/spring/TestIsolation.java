package io.ukehi.spring;

import io.ukehi.node.DriverMode;
import io.ukehi.node.NodeContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.core.env.Environment;
import org.springframework.util.FileSystemUtils;

/**
 * Makes the node of a test a new cluster of one member. Spring keeps several contexts open, and all read the same
 * files of settings, so their nodes would share ports and data. Spring creates this bean before the node, and so
 * destroys it after the node.
 */
final class TestIsolation implements DisposableBean
{
    private static final String SWITCH = "spring.test.ukehi.isolated";
    /** Spring's names for the sources of what a test sets in its own code. */
    private static final Set<String> SOURCES_OF_TEST =
        Set.of("Inlined Test Properties", "Dynamic Test Properties", "commandLineArgs", "test");
    private static final String MEMBERS = "ukehi.members";
    private static final String MEMBER_ID = "ukehi.member.id";
    private static final String DATA_DIR = "ukehi.data.dir";

    private Path directory;

    /** The settings of the test's node. They stay as given if the test arranges its own data or several members. */
    NodeContext contextOf(final Environment environment)
    {
        final Map<String, String> settings = EnvironmentSettings.of(environment);
        final Map<String, String> ofTest = EnvironmentSettings.of(environment, SOURCES_OF_TEST::contains);
        if (!environment.getProperty(SWITCH, Boolean.class, true) || ofTest.containsKey(DATA_DIR) ||
            ofTest.getOrDefault(MEMBERS, "").split("=").length > 2)
        {
            return NodeContext.from(settings);
        }
        final NodeContext context = isolate(settings, ofTest);
        System.getLogger(TestIsolation.class.getPackageName()).log(System.Logger.Level.INFO, "the node of this test " +
            "runs alone in " + directory + ". To use the configured members and data, set " + SWITCH + "=false");
        return context;
    }

    /** @param ofTest the settings that stay as they are. */
    NodeContext isolate(final Map<String, String> settings, final Map<String, String> ofTest)
    {
        try
        {
            directory = Files.createTempDirectory("ukehi-test-");
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("cannot create a temporary data directory: check java.io.tmpdir", ex);
        }
        // A service often gets its id from the command line, so a test may have none, or only a placeholder.
        final String given = settings.getOrDefault(MEMBER_ID, "").strip();
        final String id = given.matches("\\d+") ? given : "1";
        settings.putAll(Map.of(
            MEMBER_ID, id, MEMBERS, NodeContext.membersOnFreePorts(1).replaceFirst("1=", id + "="),
            DATA_DIR, directory.toString(), "ukehi.http.endpoint", "off", "ukehi.joining", "false"));
        settings.putAll(ofTest);
        // The context also reads system properties and variables by itself, so values are removed from it.
        final NodeContext context = NodeContext.from(settings);
        if (!ofTest.containsKey("ukehi.listen.host"))
        {
            context.listenHost(null);
        }
        if (!ofTest.containsKey(NodeContext.SECURITY_DIR_PROP_NAME))
        {
            context.securityDirectoryName(null);
        }
        if (!ofTest.containsKey("ukehi.archive.dir"))
        {
            context.archiveDirectoryName(null);
        }
        if (!ofTest.containsKey("ukehi.http.token"))
        {
            context.httpToken(null);
        }
        if (DriverMode.EXTERNAL != context.driverMode() && !ofTest.containsKey("ukehi.aeron.dir"))
        {
            context.aeronDirectoryName(null);
        }
        return context;
    }

    @Override
    public void destroy()
    {
        try
        {
            FileSystemUtils.deleteRecursively(directory);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
