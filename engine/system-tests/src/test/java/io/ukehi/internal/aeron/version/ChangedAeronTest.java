package io.ukehi.internal.aeron.version;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.ukehi.Child;
import io.ukehi.client.ClientContext;
import io.ukehi.internal.aeron.driver.ClientDriver;
import io.ukehi.internal.aeron.encryption.DriverSecurity;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.os.Jvm;
import io.ukehi.internal.security.Pki;
import io.ukehi.node.NodeContext;
import io.ukehi.statemachine.ClientIdentity;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Copies of a few classes, with other names and numbers among their constants, take the place of a future Aeron. */
@Tag("long")
@Timeout(120)
class ChangedAeronTest
{
    private static final String TESTED = "1.52.2";
    private static final String UNTESTED = "1.99.0";
    private static final String WARNING = "Ukehi was not tested with Aeron " + UNTESTED;
    private static final String DRIVER = "io/aeron/driver/";
    private static final String SOCKET = "io/ukehi/internal/aeron/socket/";

    @TempDir
    private Path classes;
    @TempDir
    private Path certificates;

    /** Sends a long message to itself, as a member with security if it is given a directory. */
    static final class Program
    {
        public static void main(final String[] args)
        {
            new NodeContext();
            new ClientContext();
            final int[] ports = FreePorts.pick(2);
            final DriverSecurity security =
                0 == args.length ? null : new DriverSecurity(args[0], 8, false, error -> {});
            try (ClientDriver driver = new ClientDriver(null, false).securedBy(() -> security);
                Aeron aeron = Aeron.connect(driver.launch()))
            {
                if (null != security)
                {
                    security.listen(
                        new InetSocketAddress("127.0.0.1", ports[0]), new InetSocketAddress("127.0.0.1", ports[1]));
                }
                send(aeron, "aeron:udp?term-length=1m|endpoint=127.0.0.1:" + ports[0]);
                System.out.println("arrived");
            }
            catch (final IllegalStateException ex)
            {
                System.out.println(ex.getMessage());
            }
        }

        private static void send(final Aeron aeron, final String channel)
        {
            final Subscription in = aeron.addSubscription(channel, 1);
            final ExclusivePublication out = aeron.addExclusivePublication(channel, 1);
            final UnsafeBuffer message = new UnsafeBuffer(new byte[100_000]);
            while (!in.isConnected() || out.offer(message) < 0)
            {
                LockSupport.parkNanos(1_000_000);
            }
            while (in.imageAtIndex(0).position() < out.position())
            {
                in.poll((buffer, offset, length, header) -> {}, 100);
                LockSupport.parkNanos(1_000_000);
            }
        }
    }

    private static String constant(final String text)
    {
        return "\1\0" + (char)text.length() + text;
    }

    private void replace(final String text, final String by, final String... types) throws IOException
    {
        for (final String type : types)
        {
            final Path file = classes.resolve(type + ".class");
            Files.createDirectories(file.getParent());
            try (InputStream in = Aeron.class.getResourceAsStream("/" + type + ".class"))
            {
                Files.writeString(file, new String(in.readAllBytes(), StandardCharsets.ISO_8859_1)
                    .replace(constant(text), constant(by)), StandardCharsets.ISO_8859_1);
            }
        }
    }

    private void setVersion(final String version) throws IOException
    {
        replace(AeronVersions.driverVersion(), version,
            "io/aeron/Aeron", "io/aeron/AeronVersion", DRIVER + "MediaDriver", DRIVER + "MediaDriverVersion");
    }

    private String run(final boolean isSecured, final String... expected) throws Exception
    {
        final Pki pki = new Pki(Files.createTempDirectory(certificates, null));
        final Object[] arguments =
            isSecured ? new String[]{pki.issue("host1", ClientIdentity.Role.MEMBER).toString()} : new String[0];
        final String classPath = classes + File.pathSeparator + System.getProperty("java.class.path");
        final String output = Child.run(0, Jvm.brief().classPath(classPath).program(Program.class, arguments));
        assertTrue(Stream.of(expected).allMatch(output::contains), output);
        return output;
    }

    @Test
    void shouldWarnOnceAndWorkWithSecurityWhenOnlyTheNumberIsNew() throws Exception
    {
        setVersion(UNTESTED);

        final String output = run(true, WARNING, "arrived");

        assertEquals(output.indexOf(WARNING), output.lastIndexOf(WARNING), output);
        assertFalse(output.contains("misses"), output);
    }

    @Test
    void shouldDoWithoutAnOptimisationWhosePartIsMissing() throws Exception
    {
        setVersion(UNTESTED);
        // Aeron's class shares this constant with calls of other methods, so Ukehi looks for another name instead.
        replace("driver.NetworkPublication#send/1", "driver.NetworkPublication#gone/1",
            "io/ukehi/internal/aeron/version/AeronPart");
        replace("nativeResourceAgentCommandQueue", "gone", AeronInternals.hasExecutor() ? new String[0] :
            new String[]{DRIVER + "MediaDriver$Context", DRIVER + "NativeResourceAgent"});

        run(false, WARNING, "to send long messages faster", "arrived");
    }

    @Test
    void shouldRefuseSecurityWhenAStreamWithInvalidFramesCouldNotBeEnded() throws Exception
    {
        setVersion(UNTESTED);
        replace("publicationImages", "gone", DRIVER + "DriverConductor");

        assertFalse(run(true, "it misses driver.DriverConductor#publicationImages").contains("arrived"));
    }

    @Test
    void shouldRefuseWhenAMethodThatChecksDatagramsReplacesNothing() throws Exception
    {
        setVersion(UNTESTED);
        replace("onNakMessage", "gone", DRIVER + "media/SendChannelEndpoint", DRIVER + "media/ControlTransportPoller");

        run(false, "SendChannelEndpoint#onNakMessage, which it replaces");
    }

    /** Under another name, an override is as dead as if Aeron went around it. */
    @ParameterizedTest
    @CsvSource({"SendEndpoint, send, sends", "SendEndpoint, receive, takes", "ReceiveEndpoint, sendTo, sends",
        "ReceiveEndpoint, receive, takes"})
    void shouldNotStartSecurityWhenAeronGoesAroundTheSeal(final String type, final String method, final String fault)
        throws Exception
    {
        // With an untested number, the check of the overrides would refuse first.
        setVersion(TESTED);
        replace(method, "neverCalled", SOCKET + type);

        run(true, "security does not start", "the media driver " + fault + " unsealed datagrams");
    }

    @Test
    void shouldNeedAVerdictOfTheSelfTestOnlyWithAnUntestedVersion() throws Exception
    {
        replace("aeron:udp?endpoint=127.0.0.1:0", "no channel", "io/ukehi/internal/aeron/driver/SealCheck");

        setVersion(TESTED);
        assertFalse(run(true, "arrived").contains("not tested"));
        setVersion(UNTESTED);
        run(true, "security does not start");
    }
}
