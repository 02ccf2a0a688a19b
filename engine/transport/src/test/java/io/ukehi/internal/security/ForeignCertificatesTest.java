package io.ukehi.internal.security;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Security directories as other tools and people make them. */
class ForeignCertificatesTest
{
    private static final Instant NOW = Instant.now().truncatedTo(ChronoUnit.SECONDS);

    private record Issued(X500Principal name, KeyPair keys, String pem)
    {
        String key()
        {
            return Pem.of("PRIVATE KEY", keys.getPrivate().getEncoded());
        }
    }

    @TempDir
    private Path directory;
    private Issued root;
    private Issued own;

    @BeforeEach
    void issueMember() throws GeneralSecurityException, IOException
    {
        root = issue("CN=Root", Authority.newKeys(), null, 900);
        own = issue("CN=one,OU=ukehi-member", Authority.newKeys(), root, 400);
        put(own.pem, own.key(), root.pem);
    }

    /** @param issuer null for a root. */
    private static Issued issue(final String name, final KeyPair keys, final Issued issuer, final int days)
        throws GeneralSecurityException, IOException
    {
        final X500Principal holder = new X500Principal(name);
        final Issued signer = null == issuer ? new Issued(holder, keys, "") : issuer;
        return new Issued(holder, keys, Authority.certify(signer.name, signer.keys.getPrivate(), holder, keys,
            NOW.minus(Duration.ofDays(400)), NOW.plus(Duration.ofDays(days)),
            Extension.create(Extension.basicConstraints, true, new BasicConstraints(true))));
    }

    private void put(final String chain, final String key, final String authorities) throws IOException
    {
        Files.writeString(directory.resolve("tls.crt"), chain);
        Files.writeString(directory.resolve("tls.key"), key);
        Files.writeString(directory.resolve("ca.crt"), authorities);
    }

    private Validity firstToEnd()
    {
        return Credentials.load(directory, true).firstToEnd();
    }

    private void assertRefused(final String words)
    {
        final String message = assertThrows(IllegalArgumentException.class, this::firstToEnd).getMessage();
        assertTrue(message.contains(words), message);
    }

    @Test
    void shouldReadABundleJoinedFilesAndUtf16() throws GeneralSecurityException, IOException
    {
        final String bundle = own.key() + own.pem;
        put(bundle, bundle, issue("CN=Other", Authority.newKeys(), null, 1).pem.strip() + root.pem);
        assertEquals("CN=one, OU=ukehi-member", firstToEnd().subject());

        Files.writeString(directory.resolve("tls.crt"), bundle.replace("\n", "\r\n"), StandardCharsets.UTF_16);
        assertEquals("CN=one, OU=ukehi-member", firstToEnd().subject());
    }

    @Test
    @Tag("long")
    void shouldTakeAKeyForRsaPss() throws GeneralSecurityException, IOException
    {
        final KeyPairGenerator generator = KeyPairGenerator.getInstance("RSASSA-PSS");
        generator.initialize(2048);
        final Issued pss = issue("CN=pss,OU=ukehi-member", generator.generateKeyPair(), root, 400);
        put(pss.pem, pss.key(), root.pem);
        assertEquals("CN=pss, OU=ukehi-member", firstToEnd().subject());
    }

    @Test
    void shouldSayWhatAFileWithoutACertificateIs() throws GeneralSecurityException, IOException
    {
        put(own.key(), own.pem, root.pem);
        assertRefused("tls.crt must have certificates in PEM, but it has only a key");
        put(own.pem, own.key(), root.pem + root.pem.substring(0, 200));
        assertRefused("ca.crt must have certificates in PEM, but its certificate number 2 is cut off");
        Files.write(directory.resolve("ca.crt"), Pem.certificates(root.pem, "").getFirst().getEncoded());
        assertRefused("it is binary: convert it");
    }

    @Test
    void shouldNameAFileWithoutAKeyAndItsRemedy() throws GeneralSecurityException, IOException
    {
        put(own.pem, own.pem, root.pem);
        assertRefused("tls.key has no PRIVATE KEY in PEM without a password: convert it");
        Files.writeString(directory.resolve("tls.key"), own.key(), StandardCharsets.UTF_16LE);
        assertRefused("save it in UTF-8");
    }

    @Test
    void shouldNameAnIssuerThatHasExpiredAndWatchTheCa() throws GeneralSecurityException, IOException
    {
        final Issued expired = issue("CN=Issuing", Authority.newKeys(), root, -1);
        final Issued holder = issue("CN=one,OU=ukehi-member", own.keys, expired, 400);
        put(holder.pem + expired.pem, own.key(), root.pem);
        assertRefused("the certificate 'CN=Issuing' is valid only from");

        put(holder.pem + issue("CN=Issuing", expired.keys, root, 5).pem, own.key(), root.pem);
        assertEquals("CN=Issuing", firstToEnd().subject());

        final Issued renewed = issue("CN=Issuing", expired.keys, root, 500);
        put(holder.pem + expired.pem + renewed.pem, own.key(), issue("CN=Root", root.keys, null, 10).pem);
        assertEquals("the certificate 'CN=Root' is valid until " + NOW.plus(Duration.ofDays(10)) + ": renew it",
            firstToEnd().describe(NOW));
    }

    @Test
    void shouldRefuseARoleWhoseNameItCannotRead() throws IOException
    {
        final Path roles = directory.resolve("roles");
        Files.writeString(roles, "# f\u00fcr alle\n\"one\" read", StandardCharsets.ISO_8859_1);
        assertRefused("has the role read");
        for (final String subject : new String[]{"CN=one", "'CN=one, OU=ukehi-member'", "OU=ukehi-member,CN=one"})
        {
            Files.writeString(roles, subject + " none");
            assertRefused("is refused by the file roles");
        }
        Files.writeString(roles, "CN=one/laptop none\none read");
        assertRefused("has the role read");
        for (final String line : new String[]{"CN=*,OU=ops admin", "CN=one,OU=ops member", "CN=*,OU=ops none"})
        {
            Files.writeString(roles, line);
            assertRefused("write only the name");
        }
        Files.writeString(roles, "m\u00fcller none", StandardCharsets.ISO_8859_1);
        assertRefused("of roles is not in UTF-8");
    }

    @Test
    void shouldNameAWrongLineOfRolesByItsNumber() throws IOException
    {
        Files.writeString(directory.resolve("roles"), "# ops\n\nSecret0123456789\n");
        assertRefused(", line 3 of roles must be a name and one of");
    }

    @ParameterizedTest
    @ValueSource(strings = {"roles.txt", "Roles.TXT", "roles.txt.txt", "roles.conf", "roles "})
    void shouldRefuseRolesUnderAnotherName(final String name) throws IOException
    {
        final Path file = Files.writeString(directory.resolve(name), "laptop none");
        assertRefused("roles is missing, but there is '" + name + "': rename it");
        Files.copy(file, directory.resolve("roles"));
        assertEquals("CN=one, OU=ukehi-member", firstToEnd().subject());
    }

    @Test
    void shouldPassOverRolesThatAreSetAside() throws IOException
    {
        for (final String name : new String[]{"roles.bak", "roles.new", "roles~", "roles.txt.old", "old-roles.txt"})
        {
            Files.writeString(directory.resolve(name), "one none");
        }
        assertEquals("CN=one, OU=ukehi-member", firstToEnd().subject());
    }

    @ParameterizedTest
    @ValueSource(strings = {"tls.crt", "tls.key", "ca.crt"})
    void shouldNameAFileThatHasAHiddenExtension(final String name) throws IOException
    {
        Files.move(directory.resolve(name), directory.resolve(name + ".txt"));
        assertRefused(name + " is missing, but there is '" + name + ".txt': rename it");
    }

    @Test
    void shouldTellANewCaFromARenewalAndHandOutNoKeyOfIt() throws GeneralSecurityException, IOException
    {
        final Path pki = directory.resolve("pki");
        assertTrue(new Authority(pki).isNew());
        Files.writeString(pki.resolve("ca.crt"), Files.readString(pki.resolve("ca.key")), StandardOpenOption.APPEND);
        assertFalse(new Authority(pki).isNew());
        assertFalse(new Authority(pki).certificate().contains("PRIVATE KEY"));

        Files.delete(pki.resolve("ca.key"));
        assertTrue(assertThrows(IOException.class, () -> new Authority(pki)).getMessage().contains("but no ca.key"));
    }

    @Test
    void shouldNameTheOrderWhenAnIssuerOfAnyKindComesFirst() throws GeneralSecurityException, IOException
    {
        final KeyPair edwards = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        for (final Issued first : List.of(root, issue("CN=Middle", edwards, root, 900)))
        {
            put(first.pem + own.pem, own.key(), root.pem);
            assertRefused("its certificate number 2: change their order");
            put(first.pem, own.key(), root.pem);
            assertRefused("is not that of a CA");
        }
    }
}
