package io.ukehi.internal.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.statemachine.ClientIdentity;
import io.ukehi.statemachine.ClientIdentity.Role;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERSequence;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RevocationsTest
{
    private static final ClientIdentity SHOP = new ClientIdentity("shop", Role.WRITE);

    private Pki pki;
    private Path member;
    private X509Certificate stolen;

    @BeforeEach
    void issue(@TempDir final Path directory) throws Exception
    {
        pki = new Pki(directory);
        member = pki.issue("host1", Role.MEMBER);
        stolen = certificateIn(pki.issue("shop", Role.WRITE));
    }

    private static X509Certificate certificateIn(final Path holder) throws Exception
    {
        return Pem.certificates(Credentials.Texts.read(holder).certificate(), "").getFirst();
    }

    private static byte[] digest(final String algorithm, final X509Certificate certificate) throws Exception
    {
        return MessageDigest.getInstance(algorithm).digest(certificate.getEncoded());
    }

    private static String fingerprint(final X509Certificate certificate) throws Exception
    {
        return HexFormat.of().formatHex(digest("SHA-256", certificate));
    }

    private Credentials withRoles(final String roles) throws Exception
    {
        Files.writeString(member.resolve(Credentials.ROLES_FILE), roles);
        return Credentials.load(member, true);
    }

    private static void assertRevoked(final Credentials credentials, final X509Certificate certificate)
    {
        final String message = assertThrows(GeneralSecurityException.class,
            () -> credentials.admit(List.of(certificate), Instant.now())).getMessage();
        assertTrue(message.contains("is revoked by its fingerprint"), message);
    }

    @ParameterizedTest
    @CsvSource({"SHA-256, sha256 Fingerprint=, :", "SHA-1, SHA1 Fingerprint=, :", "SHA-256, 'SHA256: ', :",
        "SHA-256, '', ''", "SHA-1, '', ' '", "SHA-256, 'SHA-256 Fingerprint ', :", "SHA-256, 'SHA256 ', :",
        "SHA-256, sha2-256 Fingerprint=, :", "SHA-1, 'Thumbprint: \u200E', ''"})
    void shouldRefuseACertificateAndAdmitItsRenewalWhenTheFileHasItsFingerprint(
        final String algorithm, final String label, final String delimiter) throws Exception
    {
        final String digits = HexFormat.ofDelimiter(delimiter).withUpperCase().formatHex(digest(algorithm, stolen));
        final Credentials credentials = withRoles("shop write\n" + label + digits + " none # stolen\n");

        assertRevoked(credentials, stolen);
        assertEquals(SHOP, credentials.admit(List.of(certificateIn(pki.issue("shop", Role.WRITE))), Instant.now()));
    }

    @Test
    void shouldRefuseACertificateWhenAThiefHasChangedItsSignatureToTheTwin() throws Exception
    {
        final BigInteger order = ((ECPublicKey)stolen.getPublicKey()).getParams().getOrder();
        final ASN1Sequence whole = ASN1Sequence.getInstance(stolen.getEncoded());
        final ASN1Sequence pair = ASN1Sequence.getInstance(stolen.getSignature());
        final DERSequence otherPair = new DERSequence(new ASN1Encodable[]{pair.getObjectAt(0),
            new ASN1Integer(order.subtract(ASN1Integer.getInstance(pair.getObjectAt(1)).getValue()))});
        final byte[] changed = new DERSequence(
            new ASN1Encodable[]{whole.getObjectAt(0), whole.getObjectAt(1), new DERBitString(otherPair)}).getEncoded();
        final X509Certificate twin = Pem.certificates(Pem.of("CERTIFICATE", changed), "").getFirst();
        assertNotEquals(fingerprint(stolen), fingerprint(twin));
        assertEquals(SHOP, withRoles("").admit(List.of(twin), Instant.now()));

        assertRevoked(withRoles(fingerprint(stolen) + " none"), twin);
    }

    @Test
    void shouldRefuseAllThatACaHasIssuedWhenTheFileHasItsFingerprint() throws Exception
    {
        final Path client = pki.of("shop");
        Files.writeString(client.resolve(Credentials.ROLES_FILE),
            fingerprint(Pem.certificates(pki.certificate(), "").getFirst()) + " none");

        assertRevoked(Credentials.load(client, false), certificateIn(member));
    }

    @Test
    void shouldNotStartAMemberWhenItsOwnCertificateIsRevoked() throws Exception
    {
        final String line = fingerprint(certificateIn(member)) + " none";
        final String message = assertThrows(IllegalArgumentException.class, () -> withRoles(line)).getMessage();
        assertTrue(message.contains("is revoked by its fingerprint"), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sha256 Fingerprint=%.62s none", "%.62s none", "SHA256:%s read", "%s write",
        "sha256 Fingerprint=%.30s...:9B none", "MD5 Fingerprint=%.47s none", "Cert hash (SHA256) %s none",
        "0123456789abcdef0123456789abcdef0123456 none"})
    void shouldNameTheLineWhenAFingerprintWouldRevokeNothing(final String form) throws Exception
    {
        final String line = form.formatted(HexFormat.ofDelimiter(":").formatHex(digest("SHA-256", stolen)));
        final String message = assertThrows(IllegalArgumentException.class, () -> withRoles(line)).getMessage();
        assertTrue(message.contains("line 1 of roles must have a whole fingerprint"), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cafe", "0123456789abcdef0123456789abcdef01234567", "sha256-service", "sha256:x", "::1"})
    void shouldKeepARuleForANameWhenItLooksLikeAFingerprint(final String name) throws Exception
    {
        pki.authority.issue(pki.of("odd"), new ClientIdentity(name, Role.WRITE), Instant.now().minusSeconds(60),
            Instant.now().plusSeconds(600));
        final List<X509Certificate> chain = List.of(certificateIn(pki.of("odd")));
        assertEquals(new ClientIdentity(name, Role.READ), withRoles(name + " read").admit(chain, Instant.now()));
    }
}
