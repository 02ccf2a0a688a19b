package io.ukehi.internal.cli.trial;

import io.ukehi.client.ClientContext;
import io.ukehi.client.ClusterStatus;
import io.ukehi.client.MemberStatus;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.security.Authority;
import io.ukehi.internal.security.Credentials;
import io.ukehi.internal.security.Keyring;
import io.ukehi.statemachine.ClientIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * The steps of the manual's page on security, in rounds: switch it on, renew the certificates, change the CA, and
 * switch it off. Meanwhile all processes replace their keys every 100 ms.
 */
public final class ChaosSecurity
{
    private static final String RENEWAL_MS = "100";
    /** Processes read their files every second, and take a change at the second look. */
    private static final long FILES_NS = TimeUnit.MILLISECONDS.toNanos(3000);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Duration STATUS_TIMEOUT = Duration.ofMillis(500);
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);

    private interface Action
    {
        void run() throws IOException, GeneralSecurityException;
    }

    private record Step(String text, boolean isRestart, Action action)
    {
    }

    private final TrialCluster cluster;
    private final Path directory;
    private final Supplier<UkehiClient> observer;
    private final List<Step> steps = new ArrayList<>();
    private volatile boolean areClientsSecured;
    private int authority;
    private int stepCount;
    private long term;
    private long electionCount;

    /**
     * Before the members start.
     *
     * @param reopenClients gives all clients a new context, also the observer.
     */
    public ChaosSecurity(
        final TrialCluster cluster,
        final Path directory,
        final Supplier<UkehiClient> observer,
        final Runnable reopenClients)
    {
        this.cluster = cluster;
        this.directory = directory;
        this.observer = observer;
        System.setProperty(Keyring.RENEWAL_PROP_NAME, RENEWAL_MS);
        cluster.jvm.flags("-D" + Keyring.RENEWAL_PROP_NAME + "=" + RENEWAL_MS);
        final Action switchClients = () ->
        {
            areClientsSecured = !areClientsSecured;
            reopenClients.run();
        };
        add("all have certificates", () -> issue(true));
        restartEach("with security and plain", true, true);
        add("the clients have security", switchClients);
        restartEach("with security alone", true, false);
        add("the certificates are renewed", () -> issue(false));
        add("all trust a second CA", () -> trust(authority, ++authority));
        add("all have certificates of the second CA", () -> issue(false));
        add("the first CA is removed", () -> trust(authority));
        restartEach("with security and plain", true, true);
        add("the clients have no security", switchClients);
        restartEach("without security", false, false);
    }

    private void add(final String text, final Action action)
    {
        steps.add(new Step(text, false, action));
    }

    private void restartEach(final String text, final boolean isSecured, final boolean isPlain)
    {
        for (int i = 1; i <= cluster.size; i++)
        {
            final int id = i;
            steps.add(new Step("member " + id + " is restarted " + text, true, () ->
            {
                cluster.kill(id);
                cluster.settingsOf(id, !isSecured ? "" :
                    "ukehi.security.dir=" + filesOf(id) + "\nukehi.security.plain=" + isPlain + "\n");
                cluster.start(id);
            }));
        }
    }

    /** Of a member, or with 0 of the clients. */
    private Path filesOf(final int id)
    {
        return directory.resolve(0 == id ? "clients" : "member-" + id);
    }

    private Path authorityDirectory(final int number)
    {
        return directory.resolve("ca-" + number);
    }

    private void issue(final boolean isWithAuthority) throws IOException, GeneralSecurityException
    {
        final Authority issuer = new Authority(authorityDirectory(authority));
        final Path issued = directory.resolve("issued");
        for (int id = 0; id <= cluster.size; id++)
        {
            final Path files = Files.createDirectories(filesOf(id));
            issuer.issue(issued, new ClientIdentity(files.getFileName().toString(),
                0 == id ? ClientIdentity.Role.WRITE : ClientIdentity.Role.MEMBER),
                Instant.now().minus(Authority.CLOCK_SLACK), Instant.now().plus(Duration.ofDays(365)));
            for (final String name : List.of(Credentials.KEY_FILE, Credentials.CERTIFICATE_FILE))
            {
                Files.move(issued.resolve(name), files.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            }
        }
        if (isWithAuthority)
        {
            trust(authority);
        }
    }

    private void trust(final int... numbers) throws IOException, GeneralSecurityException
    {
        final StringBuilder certificates = new StringBuilder();
        for (final int number : numbers)
        {
            certificates.append(new Authority(authorityDirectory(number)).certificate());
        }
        for (int id = 0; id <= cluster.size; id++)
        {
            Files.move(Files.writeString(directory.resolve("next"), certificates),
                filesOf(id).resolve(Credentials.CA_FILE), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Any thread: gives a client its certificate and its own driver, if that is due. Returns the context. */
    public ClientContext applyTo(final ClientContext context)
    {
        return !areClientsSecured ? context :
            context.aeronDirectoryName(null).embeddedDriver(true).securityDirectoryName(filesOf(0).toString());
    }

    /** Takes the next step, and waits until all members have applied a later entry. Returns a description. */
    String step() throws IOException
    {
        final Step step = steps.get(stepCount++ % steps.size());
        awaitProgress(0, stepCount > 1);
        try
        {
            step.action.run();
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IOException("cannot make certificates: " + ex.getMessage(), ex);
        }
        awaitProgress(step.isRestart ? 0 : FILES_NS, !step.isRestart);
        return step.text + ", in term " + term;
    }

    private void awaitProgress(final long leastNs, final boolean areElectionsCounted) throws IOException
    {
        final long beganNs = System.nanoTime();
        long index = Long.MAX_VALUE;
        while (true)
        {
            cluster.checkRunning();
            final ClusterStatus status = observer.get().clusterStatus(STATUS_TIMEOUT);
            final long waitedNs = System.nanoTime() - beganNs;
            if (waitedNs >= leastNs && status.silent().isEmpty() && status.leaderId() > 0)
            {
                if (status.members().stream().mapToLong(MemberStatus::appliedIndex).min().orElseThrow() > index)
                {
                    final long before = term;
                    term = status.members().stream().mapToLong(MemberStatus::term).max().orElseThrow();
                    electionCount += areElectionsCounted ? term - before : 0;
                    return;
                }
                index = Math.min(
                    index, status.members().stream().mapToLong(MemberStatus::commitIndex).max().orElseThrow());
            }
            if (waitedNs > TIMEOUT_NS)
            {
                throw new IllegalStateException("not all members go on at the step \"" +
                    steps.get((stepCount - 1) % steps.size()).text + "\": " + status);
            }
            LockSupport.parkNanos(POLL_NS);
        }
    }

    /** Whether each step has been taken. */
    public boolean hasDoneRound()
    {
        return stepCount >= steps.size();
    }

    /** The number of new terms, except those that began while this class restarted members. */
    public long electionCount()
    {
        return electionCount;
    }
}
