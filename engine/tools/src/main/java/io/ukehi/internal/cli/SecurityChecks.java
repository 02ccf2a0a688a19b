package io.ukehi.internal.cli;

import io.ukehi.internal.security.Credentials;
import io.ukehi.internal.security.Validity;
import io.ukehi.internal.settings.SecuritySetting;
import io.ukehi.node.MemberAddress;
import io.ukehi.node.NodeContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Instant;
import java.util.List;

/** Checks a member's certificate, its key and its TCP ports, for {@code ukehi doctor}. */
final class SecurityChecks
{
    private static final String WHAT = "security";

    private SecurityChecks()
    {
    }

    /** @param context the concluded settings. Concluding has checked that the files fit together. */
    static void check(final NodeContext context, final List<Finding> findings) throws IOException
    {
        if (!SecuritySetting.isOn(context.securityDirectoryName()))
        {
            findings.add(Finding.ok(WHAT, SecuritySetting.isOff(context.securityDirectoryName()) ?
                "off, as " + NodeContext.SECURITY_DIR_PROP_NAME + " asks" : "off, on loopback"));
            return;
        }
        final Path directory = Path.of(context.securityDirectoryName());
        final Validity validity = Credentials.load(directory, true).firstToEnd();
        final Instant now = Instant.now();
        findings.add(validity.isRenewalDue(now) ?
            Finding.warning(WHAT, validity.describe(now)) : Finding.ok(WHAT, validity.describe(now)));
        if (context.securityPlain())
        {
            findings.add(Finding.warning(WHAT,
                NodeContext.SECURITY_PLAIN_PROP_NAME + " lets processes without certificates in: remove it when all " +
                    "members and clients have certificates"));
        }
        final Path key = directory.resolve(Credentials.KEY_FILE);
        if (key.getFileSystem().supportedFileAttributeViews().contains("posix") &&
            Files.getPosixFilePermissions(key).contains(PosixFilePermission.OTHERS_READ))
        {
            findings.add(Finding.warning(WHAT, "all users can read the key: chmod o-r " + key));
        }
        final MemberAddress own = context.listenAddress();
        findings.add(port(own.host(), own.peerPort()));
        findings.add(port(own.host(), own.clientPort()));
    }

    private static Finding port(final String host, final int port)
    {
        final String what = "TCP port " + port;
        try (ServerSocket socket = new ServerSocket())
        {
            socket.bind(new InetSocketAddress(host, port));
            return Finding.ok(what, "free");
        }
        catch (final IOException ex)
        {
            return Finding.problem(what, ex.getMessage() + ": the member needs this port for the key exchange, so " +
                "stop the process that uses it");
        }
    }
}
