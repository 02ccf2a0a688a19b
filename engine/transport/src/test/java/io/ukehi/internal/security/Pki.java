package io.ukehi.internal.security;

import io.ukehi.statemachine.ClientIdentity;
import io.ukehi.statemachine.ClientIdentity.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;

/** A certificate authority of a test. */
public final class Pki
{
    final Authority authority;
    private final Path directory;

    public Pki(final Path directory) throws IOException, GeneralSecurityException
    {
        this.directory = directory;
        authority = new Authority(directory);
    }

    /** Makes or renews the directory of a name. */
    public Path issue(final String name, final Role role) throws IOException, GeneralSecurityException
    {
        return issue(name, role, Duration.ofDays(365));
    }

    public Path issue(final String name, final Role role, final Duration runId)
        throws IOException, GeneralSecurityException
    {
        authority.issue(of(name), new ClientIdentity(name, role), Instant.now().minus(Authority.CLOCK_SLACK),
            Instant.now().plus(runId));
        return of(name);
    }

    public Path of(final String name)
    {
        return directory.resolve(name);
    }

    public String certificate()
    {
        return authority.certificate();
    }

    /** Replaces a file at once. */
    public static void put(final Path file, final String text) throws IOException
    {
        Files.move(Files.writeString(file.resolveSibling("next"), text), file, StandardCopyOption.ATOMIC_MOVE);
    }
}
