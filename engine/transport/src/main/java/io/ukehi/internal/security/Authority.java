package io.ukehi.internal.security;

import io.ukehi.internal.os.FileErrors;
import io.ukehi.internal.os.FileOwners;
import io.ukehi.internal.os.OutputFile;
import io.ukehi.internal.os.OutputFile.Access;
import io.ukehi.internal.os.TextFile;
import io.ukehi.statemachine.ClientIdentity;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import javax.security.auth.x500.X500Principal;

import static io.ukehi.internal.security.Der.BIT_STRING;
import static io.ukehi.internal.security.Der.INTEGER;
import static io.ukehi.internal.security.Der.OCTET_STRING;
import static io.ukehi.internal.security.Der.SEQUENCE;

/** A certificate authority in a directory. It writes X.509 (RFC 5280) with keys on the curve P-256. */
public final class Authority
{
    /** Certificates begin so much earlier, since the clocks of machines differ. */
    public static final Duration CLOCK_SLACK = Duration.ofHours(1);
    public static final String KEY_FILE = "ca.key";

    private static final String FIRST = "put the certificate of the CA that signs first, or put its key back";

    static final String SERVER_USE = "06082b06010505070301";
    static final String CLIENT_USE = "06082b06010505070302";

    private static final Duration LIFETIME = Duration.ofDays(20 * 365);
    private static final byte[] VERSION_3 = Der.hex("a003020102");
    private static final byte[] ECDSA_WITH_SHA256 = Der.hex("300a06082a8648ce3d040302");
    private static final int EXTENSIONS = 0xA3;
    // Each is the id of an extension, and the mark that it is critical.
    private static final String BASIC_CONSTRAINTS = "0603551d130101ff";
    private static final String KEY_USAGE = "0603551d0f0101ff";
    private static final String EXTENDED_KEY_USAGE = "0603551d25";
    private static final String SUBJECT_KEY_ID = "0603551d0e";
    private static final String AUTHORITY_KEY_ID = "0603551d23";
    private static final int KEY_ID_TAG = 0x80;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final String certificate;
    private final X500Principal subject;
    private final PrivateKey key;
    private final byte[] keyId;
    private final Validity validity;
    private final boolean isNew;

    /** Opens the authority in a directory, and makes it if there is none. */
    public Authority(final Path directory) throws IOException, GeneralSecurityException
    {
        // The user who has planted it could supply the CA, and so sign any certificate.
        FileOwners.refuseIfPlanted(directory.resolve(Credentials.CA_FILE));
        FileOwners.refuseIfPlanted(directory.resolve(KEY_FILE));
        FileErrors.refuseBrokenLink(directory.resolve(KEY_FILE));
        final Path certificateFile = directory.resolve(Credentials.CA_FILE);
        final Path keyFile = directory.resolve(KEY_FILE);
        isNew = Files.notExists(certificateFile) && Files.notExists(keyFile);
        if (isNew)
        {
            // The old and the new authority are trusted together for a while, so their names differ.
            final X500Principal name = new X500Principal("CN=Ukehi CA " + HexFormat.of().toHexDigits(RANDOM.nextInt()));
            final KeyPair keys = newKeys();
            final Instant now = Instant.now();
            FileOwners.confirm(Files.createDirectories(directory));
            write(keyFile, Pem.of("PRIVATE KEY", keys.getPrivate().getEncoded()), Access.PRIVATE);
            write(certificateFile, certify(name, keys.getPrivate(), name, keys, now.minus(CLOCK_SLACK),
                now.plus(LIFETIME), extension(BASIC_CONSTRAINTS, Der.hex("30060101ff020100")),
                extension(KEY_USAGE, Der.hex("03020204")),
                extension(SUBJECT_KEY_ID, Der.of(OCTET_STRING, idOf(keys.getPublic())))), Access.PUBLIC);
        }
        else if (Files.notExists(keyFile))
        {
            throw new IOException(directory + " has a " + Credentials.CA_FILE + ", but no " + KEY_FILE + ": put the " +
                "CA's key back to renew certificates, or name the directory of the CA");
        }
        final List<X509Certificate> trusted = Pem.certificates(TextFile.read(certificateFile), Credentials.CA_FILE);
        // The file may also have the CA's key, which no holder must get.
        final StringBuilder text = new StringBuilder();
        for (final X509Certificate authority : trusted)
        {
            text.append(Pem.of("CERTIFICATE", authority.getEncoded()));
        }
        certificate = text.toString();
        final X509Certificate own = trusted.getFirst();
        validity = Validity.of(own);
        subject = own.getSubjectX500Principal();
        // The id is an octet string within another one.
        final byte[] wrapped = own.getExtensionValue("2.5.29.14");
        keyId = null == wrapped ? idOf(own.getPublicKey()) : Arrays.copyOfRange(wrapped, 4, wrapped.length);
        key = Der.privateKey(TextFile.read(keyFile), own.getPublicKey(), FIRST);
        if (!"EC".equals(key.getAlgorithm()) || !Credentials.arePair(key, own))
        {
            throw new KeyException(
                keyFile + " is not the EC key of the first certificate in " + certificateFile + ": " + FIRST);
        }
    }

    /** Its own, as PEM. */
    public String certificate()
    {
        return certificate;
    }

    /** Whether the constructor has made this authority, so that nobody trusts it yet. */
    public boolean isNew()
    {
        return isNew;
    }

    public Validity validity()
    {
        return validity;
    }

    /** The subjects of the authorities that a holder trusts now, and that {@link #issue} would take from it. */
    public List<String> othersTrustedBy(final Path holder)
    {
        try
        {
            final List<X509Certificate> kept = Pem.certificates(certificate, Credentials.CA_FILE);
            return Pem.certificates(TextFile.read(holder.resolve(Credentials.CA_FILE)), Credentials.CA_FILE).stream()
                .filter(other -> !kept.contains(other)).map(other -> Validity.of(other).subject()).toList();
        }
        catch (final IOException | GeneralSecurityException ex)
        {
            // A holder whose file is missing or damaged trusts nobody.
            return List.of();
        }
    }

    /** Whether a holder has a certificate that gives it another role. */
    public static boolean hasOtherRole(final Path holder, final ClientIdentity.Role role)
    {
        try
        {
            final String text = TextFile.read(holder.resolve(Credentials.CERTIFICATE_FILE));
            return !Credentials.attributes(Pem.certificates(text, Credentials.CERTIFICATE_FILE).getFirst(), "OU")
                .contains(Credentials.ROLE_PREFIX + role);
        }
        catch (final IOException | GeneralSecurityException ex)
        {
            // A missing or damaged certificate gives no role.
            return false;
        }
    }

    /** Writes a new key, its certificate and that of this authority into a directory. The name has no punctuation. */
    public void issue(final Path directory, final ClientIdentity holder, final Instant from, final Instant to)
        throws IOException, GeneralSecurityException
    {
        issue(directory, "CN=" + holder.name() + ",OU=" + Credentials.ROLE_PREFIX + holder.role(), from, to,
            SERVER_USE + CLIENT_USE);
    }

    void issue(final Path directory, final String name, final Instant from, final Instant to, final String uses)
        throws IOException, GeneralSecurityException
    {
        final KeyPair keys = newKeys();
        final String issued = certify(subject, key, new X500Principal(name), keys, from, to,
            extension(BASIC_CONSTRAINTS, Der.of(SEQUENCE)), extension(KEY_USAGE, Der.hex("03020780")),
            extension(EXTENDED_KEY_USAGE, Der.of(SEQUENCE, Der.hex(uses))),
            extension(SUBJECT_KEY_ID, Der.of(OCTET_STRING, idOf(keys.getPublic()))),
            extension(AUTHORITY_KEY_ID, Der.of(SEQUENCE, Der.of(KEY_ID_TAG, keyId))));
        FileOwners.confirm(Files.createDirectories(directory));
        write(directory.resolve(Credentials.KEY_FILE), Pem.of("PRIVATE KEY", keys.getPrivate().getEncoded()),
            Access.PRIVATE);
        write(directory.resolve(Credentials.CERTIFICATE_FILE), issued, Access.PUBLIC);
        write(directory.resolve(Credentials.CA_FILE), certificate, Access.PUBLIC);
    }

    static KeyPair newKeys() throws GeneralSecurityException
    {
        final KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
        return generator.generateKeyPair();
    }

    /** RFC 7093, section 2, the fourth method. */
    private static byte[] idOf(final PublicKey publicKey) throws GeneralSecurityException
    {
        return MessageDigest.getInstance("SHA-256").digest(publicKey.getEncoded());
    }

    private static byte[] extension(final String head, final byte[] value)
    {
        return Der.of(SEQUENCE, Der.hex(head), Der.of(OCTET_STRING, value));
    }

    static String certify(
        final X500Principal issuer,
        final PrivateKey issuerKey,
        final X500Principal holder,
        final KeyPair keys,
        final Instant from,
        final Instant to,
        final byte[]... extensions)
        throws GeneralSecurityException
    {
        final byte[] content = Der.of(SEQUENCE,
            VERSION_3,
            Der.of(INTEGER, new BigInteger(126, RANDOM).setBit(126).toByteArray()),
            ECDSA_WITH_SHA256,
            issuer.getEncoded(),
            Der.of(SEQUENCE, Der.time(from), Der.time(to)),
            holder.getEncoded(),
            keys.getPublic().getEncoded(),
            Der.of(EXTENSIONS, Der.of(SEQUENCE, extensions)));
        final Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(issuerKey);
        signature.update(content);
        return Pem.of("CERTIFICATE",
            Der.of(SEQUENCE, content, ECDSA_WITH_SHA256, Der.of(BIT_STRING, new byte[1], signature.sign())));
    }

    /** A running process never sees half a file. */
    private static void write(final Path file, final String text, final Access access) throws IOException
    {
        OutputFile.write(file, access, text);
    }
}
