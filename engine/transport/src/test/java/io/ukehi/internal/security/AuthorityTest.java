package io.ukehi.internal.security;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.statemachine.ClientIdentity.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuthorityTest
{
    private static final String KEY_ID = "2.5.29.14";
    private static final String KEY_USAGE = "2.5.29.15";
    private static final String CONSTRAINTS = "2.5.29.19";
    private static final String ISSUER_KEY_ID = "2.5.29.35";
    private static final String USES = "2.5.29.37";

    @TempDir
    private Path directory;

    /** Without the tag and the length of the octet string around it. */
    private static String extension(final X509Certificate certificate, final String id)
    {
        return HexFormat.of().formatHex(certificate.getExtensionValue(id)).substring(4);
    }

    /** The bytes are those that 0.7.0 writes, so its certificates and new ones can serve one cluster. */
    @Test
    void shouldWriteTheExtensionsOfEarlierReleasesWhenItIssues() throws IOException, GeneralSecurityException
    {
        final Pki pki = new Pki(directory);
        final X509Certificate root = Pem.certificates(pki.certificate(), "").getFirst();
        final X509Certificate holder =
            Pem.certificates(Files.readString(pki.issue("one", Role.MEMBER).resolve("tls.crt")), "").getFirst();
        final String rootId =
            HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(root.getPublicKey().getEncoded()));

        assertEquals(Set.of(CONSTRAINTS, KEY_USAGE), root.getCriticalExtensionOIDs());
        assertEquals("30060101ff020100", extension(root, CONSTRAINTS));
        assertEquals("03020204", extension(root, KEY_USAGE));
        assertEquals("0420" + rootId, extension(root, KEY_ID));

        holder.verify(root.getPublicKey());
        assertEquals("SHA256withECDSA", holder.getSigAlgName());
        assertEquals(Set.of(CONSTRAINTS, KEY_USAGE), holder.getCriticalExtensionOIDs());
        assertEquals("3000", extension(holder, CONSTRAINTS));
        assertEquals("03020780", extension(holder, KEY_USAGE));
        assertEquals("301406082b0601050507030106082b06010505070302", extension(holder, USES));
        assertEquals("30228020" + rootId, extension(holder, ISSUER_KEY_ID));
    }
}
