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
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/**
 * A certificate authority in a directory, with keys on the curve P-256. It needs Bouncy Castle, which only the command
 * line has.
 */
public final class Authority
{
    /** Certificates begin so much earlier, since the clocks of machines differ. */
    public static final Duration CLOCK_SLACK = Duration.ofHours(1);
    public static final String KEY_FILE = "ca.key";

    private static final String FIRST = "put the certificate of the CA that signs first, or put its key back";
    private static final Duration LIFETIME = Duration.ofDays(20 * 365);
    private static final Pattern HOST_NAME = Pattern.compile("(\\*\\.)?([\\w-]{1,63}\\.)*[\\w-]{1,63}");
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
                now.plus(LIFETIME), Extension.create(Extension.basicConstraints, true, new BasicConstraints(0)),
                Extension.create(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign)),
                Extension.create(Extension.subjectKeyIdentifier, false, idOf(keys.getPublic()))), Access.PUBLIC);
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
        final byte[] id = own.getExtensionValue(Extension.subjectKeyIdentifier.getId());
        keyId = (null == id ? idOf(own.getPublicKey()) :
            SubjectKeyIdentifier.getInstance(JcaX509ExtensionUtils.parseExtensionValue(id))).getKeyIdentifier();
        key = Der.privateKey(TextFile.read(keyFile), keyFile.toString(), own.getPublicKey(), FIRST);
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
            return !Credentials.attributes(certificateOf(holder), "OU").contains(Credentials.ROLE_PREFIX + role);
        }
        catch (final IOException | GeneralSecurityException ex)
        {
            // A missing or damaged certificate gives no role.
            return false;
        }
    }

    /** The host names and addresses in a holder's certificate. */
    public static List<String> hostsOf(final Path holder)
    {
        try
        {
            return Objects.requireNonNullElse(certificateOf(holder).getSubjectAlternativeNames(), List.<List<?>>of())
                .stream().filter(name -> List.of(GeneralName.dNSName, GeneralName.iPAddress).contains(name.get(0)))
                .map(name -> (String)name.get(1)).toList();
        }
        catch (final IOException | GeneralSecurityException ex)
        {
            // A missing or damaged certificate has none.
            return List.of();
        }
    }

    private static X509Certificate certificateOf(final Path holder) throws IOException, GeneralSecurityException
    {
        return Pem.certificates(
            TextFile.read(holder.resolve(Credentials.CERTIFICATE_FILE)), Credentials.CERTIFICATE_FILE).getFirst();
    }

    /** Whether a certificate can carry a text as an address or a host name, whose first label may be {@code *}. */
    public static boolean isHost(final String text)
    {
        return IPAddress.isValid(text) || HOST_NAME.matcher(text).matches();
    }

    /**
     * Writes a new key, its certificate and that of this authority into a directory. The name has no punctuation.
     *
     * @param hosts under which callers of HTTPS reach the holder; see {@link #isHost}.
     */
    public void issue(
        final Path directory,
        final ClientIdentity holder,
        final Instant from,
        final Instant to,
        final String... hosts)
        throws IOException, GeneralSecurityException
    {
        issue(directory, "CN=" + holder.name() + ",OU=" + Credentials.ROLE_PREFIX + holder.role(), List.of(hosts), from,
            to, KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth);
    }

    void issue(
        final Path directory,
        final String name,
        final List<String> hosts,
        final Instant from,
        final Instant to,
        final KeyPurposeId... uses)
        throws IOException, GeneralSecurityException
    {
        final KeyPair keys = newKeys();
        final List<Extension> extensions = new ArrayList<>(List.of(
            Extension.create(Extension.basicConstraints, true, new BasicConstraints(false)),
            Extension.create(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature)),
            Extension.create(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(uses)),
            Extension.create(Extension.subjectKeyIdentifier, false, idOf(keys.getPublic())),
            Extension.create(Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(keyId))));
        if (!hosts.isEmpty())
        {
            extensions.add(Extension.create(Extension.subjectAlternativeName, false,
                new GeneralNames(hosts.stream().map(Authority::nameOfHost).toArray(GeneralName[]::new))));
        }
        final String issued =
            certify(subject, key, new X500Principal(name), keys, from, to, extensions.toArray(Extension[]::new));
        FileOwners.confirm(Files.createDirectories(directory));
        write(directory.resolve(Credentials.KEY_FILE), Pem.of("PRIVATE KEY", keys.getPrivate().getEncoded()),
            Access.PRIVATE);
        write(directory.resolve(Credentials.CERTIFICATE_FILE), issued, Access.PUBLIC);
        write(directory.resolve(Credentials.CA_FILE), certificate, Access.PUBLIC);
    }

    private static GeneralName nameOfHost(final String host)
    {
        return new GeneralName(IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host);
    }

    static KeyPair newKeys() throws GeneralSecurityException
    {
        final KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
        return generator.generateKeyPair();
    }

    /** RFC 7093, section 2, the fourth method. */
    private static SubjectKeyIdentifier idOf(final PublicKey publicKey) throws GeneralSecurityException
    {
        return new SubjectKeyIdentifier(MessageDigest.getInstance("SHA-256").digest(publicKey.getEncoded()));
    }

    static String certify(
        final X500Principal issuer,
        final PrivateKey issuerKey,
        final X500Principal holder,
        final KeyPair keys,
        final Instant from,
        final Instant to,
        final Extension... extensions)
        throws IOException, GeneralSecurityException
    {
        final X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
            issuer, new BigInteger(126, RANDOM).setBit(126), Date.from(from), Date.from(to), holder, keys.getPublic());
        for (final Extension extension : extensions)
        {
            builder.addExtension(extension);
        }
        try
        {
            return Pem.of("CERTIFICATE",
                builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(issuerKey)).getEncoded());
        }
        catch (final OperatorCreationException ex)
        {
            throw new KeyException("the key of the CA cannot sign: " + ex.getMessage(), ex);
        }
    }

    /** A running process never sees half a file. */
    private static void write(final Path file, final String text, final Access access) throws IOException
    {
        OutputFile.write(file, access, text);
    }
}
