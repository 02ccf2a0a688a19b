package io.ukehi.internal.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ukehi.statemachine.ClientIdentity;
import io.ukehi.statemachine.ClientIdentity.Role;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/** The files of a security directory at one moment: who this process is, and whom it admits. Immutable. */
public final class Credentials
{
    public static final String CERTIFICATE_FILE = "tls.crt";
    public static final String KEY_FILE = "tls.key";
    public static final String CA_FILE = "ca.crt";
    /** The name of clients on a member's own media driver. No certificate may have it. */
    public static final String LOCAL_NAME = "local";

    static final String ROLES_FILE = "roles";
    static final String ROLE_PREFIX = "ukehi-";

    private static final Duration NOTICE = Duration.ofDays(30);
    private static final String SERVER_USE = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_USE = "1.3.6.1.5.5.7.3.2";
    private static final int DNS_NAME = 2;
    private static final int URI_NAME = 6;
    /** One attribute after the other (RFC 2253), so that an escaped comma begins none. */
    private static final Pattern ATTRIBUTE = Pattern.compile("\\G([^=]+)=((?:\\\\.|[^,+\\\\])*+)[,+]?");

    /** A line of the file of roles. Its role is null if it refuses the names. */
    private record Rule(Pattern names, Role role)
    {
    }

    /** The text of the files. */
    record Texts(String certificate, String key, String authorities, String roles)
    {
        static Texts read(final Path directory) throws IOException
        {
            // If it cannot be known whether there is a file of roles, reading it fails.
            final boolean hasRoles = !Files.notExists(directory.resolve(ROLES_FILE), LinkOption.NOFOLLOW_LINKS);
            return new Texts(read(directory, CERTIFICATE_FILE), read(directory, KEY_FILE), read(directory, CA_FILE),
                hasRoles ? read(directory, ROLES_FILE) : "");
        }

        private static String read(final Path directory, final String name) throws IOException
        {
            try
            {
                return new String(Files.readAllBytes(directory.resolve(name)), UTF_8).replace("\uFEFF", "");
            }
            catch (final NoSuchFileException | AccessDeniedException ex)
            {
                throw new IOException(name + (ex instanceof NoSuchFileException ?
                    " is missing: \"ukehi certificates\" makes it" : " cannot be read by this user"), ex);
            }
        }

        /** Without the key. */
        @Override
        public String toString()
        {
            return certificate;
        }
    }

    final Texts texts;
    final SSLContext context = SSLContext.getInstance("TLSv1.3");
    final SSLSocketFactory sockets;
    private final List<X509Certificate> chain;
    private final KeyStore authorities = KeyStore.getInstance("PKCS12");
    private final List<Rule> rules = new ArrayList<>();

    Credentials(final Texts texts) throws IOException, GeneralSecurityException
    {
        this.texts = texts;
        chain = certificates(texts.certificate, CERTIFICATE_FILE);
        final PrivateKey key = Der.privateKey(texts.key, chain.getFirst().getPublicKey());
        if (!arePair(key, chain.getFirst()))
        {
            throw new KeyException(KEY_FILE + " is not the key of the first certificate in " + CERTIFICATE_FILE);
        }
        authorities.load(null, null);
        for (final X509Certificate authority : certificates(texts.authorities, CA_FILE))
        {
            authorities.setCertificateEntry("ca" + authorities.size(), authority);
        }
        for (final String line : texts.roles.lines().map(String::strip).toList())
        {
            addRule(line.replaceFirst("(^|\\s+)#.*", ""));
        }

        // This store never leaves the memory. A PKCS12 one would spend 100 ms on protecting the key.
        final KeyStore own = KeyStore.getInstance("JKS");
        own.load(null, null);
        own.setKeyEntry("own", key, new char[0], chain.toArray(X509Certificate[]::new));
        final KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(own, new char[0]);
        final TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(authorities);
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        // No ticket may live so long (RFC 8446, 4.6.1), so the JDK issues none, and each key exchange proves the keys.
        context.getServerSessionContext().setSessionTimeout((int)Duration.ofDays(8).toSeconds());
        sockets = context.getSocketFactory();
    }

    /**
     * Reads a directory, and checks that others with the same authorities would admit this process.
     *
     * @throws IllegalArgumentException that says what is wrong with the files.
     */
    public static Credentials load(final Path directory, final boolean isMember)
    {
        try
        {
            return new Credentials(Texts.read(directory)).check(isMember);
        }
        catch (final IOException | GeneralSecurityException ex)
        {
            throw new IllegalArgumentException("in " + directory + ", " + ex.getMessage(), ex);
        }
    }

    Credentials check(final boolean isMember) throws GeneralSecurityException
    {
        verify(chain, Instant.now());
        final X509Certificate own = chain.getFirst();
        final List<String> uses = own.getExtendedKeyUsage();
        if (null != uses && (!uses.contains(CLIENT_USE) || isMember && !uses.contains(SERVER_USE)))
        {
            throw refusal(own, "needs the extended key usage clientAuth" + (isMember ? " and serverAuth" : ""));
        }
        // The members decide about a client's role, and may have a file of roles that the client lacks.
        if (isMember && Role.MEMBER != identify(own).role())
        {
            throw refusal(own, "has the role " + identify(own).role() + ", and a member needs the role member");
        }
        return this;
    }

    private void addRule(final String line) throws CertificateException
    {
        if (line.isEmpty())
        {
            return;
        }
        final String[] parts = line.split("\\s+(?=\\S+$)");
        final Role role = roleNamed(parts[parts.length - 1]);
        if (2 != parts.length || null == role && !"none".equalsIgnoreCase(parts[1]))
        {
            throw new CertificateException("the line '" + line + "' of " + ROLES_FILE +
                " must be a name and one of none, read, write, admin, member");
        }
        rules.add(new Rule(Pattern.compile(
            Arrays.stream(parts[0].split("\\*", -1)).map(Pattern::quote).collect(Collectors.joining(".*")),
            Pattern.DOTALL), role));
    }

    /** Null if there is none with this name. */
    public static Role roleNamed(final String name)
    {
        return Arrays.stream(Role.values()).filter(role -> role.name().equalsIgnoreCase(name)).findAny().orElse(null);
    }

    /**
     * Decides about another process.
     *
     * @param time at which its certificates must be valid.
     * @throws GeneralSecurityException that says why it is refused.
     */
    ClientIdentity admit(final List<X509Certificate> otherChain, final Instant time) throws GeneralSecurityException
    {
        verify(otherChain, time);
        return identify(otherChain.getFirst());
    }

    private void verify(final List<X509Certificate> certificates, final Instant time) throws GeneralSecurityException
    {
        final X509Certificate first = certificates.getFirst();
        if (time.isBefore(first.getNotBefore().toInstant()) || time.isAfter(first.getNotAfter().toInstant()))
        {
            throw refusal(first, "is valid only from " + first.getNotBefore().toInstant() + " to " +
                first.getNotAfter().toInstant() + ": renew it, or check the clock");
        }
        final X509CertSelector target = new X509CertSelector();
        target.setCertificate(first);
        final PKIXBuilderParameters parameters = new PKIXBuilderParameters(authorities, target);
        parameters.setRevocationEnabled(false);
        parameters.setDate(Date.from(time));
        parameters.addCertStore(CertStore.getInstance("Collection", new CollectionCertStoreParameters(certificates)));
        try
        {
            CertPathBuilder.getInstance("PKIX").build(parameters);
        }
        catch (final CertPathBuilderException ignore)
        {
            // Its message only says that there is no path.
            throw refusal(first, "is from " + first.getIssuerX500Principal() + ", to which no CA in " + CA_FILE +
                " leads");
        }
    }

    private ClientIdentity identify(final X509Certificate certificate) throws CertificateException
    {
        final String name = nameOf(certificate);
        if (name.isEmpty() || LOCAL_NAME.equals(name) || name.chars().anyMatch(Character::isISOControl) ||
            name.getBytes(UTF_8).length > ClientIdentity.MAX_NAME_LENGTH)
        {
            throw refusal(certificate, "needs a name of 1 to " + ClientIdentity.MAX_NAME_LENGTH +
                " bytes other than " + LOCAL_NAME);
        }
        for (final Rule rule : rules)
        {
            if (rule.names.matcher(name).matches())
            {
                if (null == rule.role)
                {
                    throw refusal(certificate, "is refused by the file " + ROLES_FILE);
                }
                return new ClientIdentity(name, rule.role);
            }
        }
        return new ClientIdentity(name, attributes(certificate, "OU").stream()
            .map(unit -> unit.startsWith(ROLE_PREFIX) ? roleNamed(unit.substring(ROLE_PREFIX.length())) : null)
            .filter(role -> null != role).min(Role::compareTo).orElseThrow(() -> refusal(certificate,
            "has no role: it needs OU=" + ROLE_PREFIX + "ROLE, or a line in the file " + ROLES_FILE)));
    }

    private static String nameOf(final X509Certificate certificate) throws CertificateException
    {
        final List<String> names = new ArrayList<>(attributes(certificate, "CN"));
        if (null != certificate.getSubjectAlternativeNames())
        {
            certificate.getSubjectAlternativeNames().stream()
                .filter(name -> List.of(DNS_NAME, URI_NAME).contains(name.get(0)))
                .forEach(name -> names.add((String)name.get(1)));
        }
        return names.isEmpty() ? "" : names.getFirst();
    }

    private static List<String> attributes(final X509Certificate certificate, final String type)
    {
        return ATTRIBUTE.matcher(certificate.getSubjectX500Principal().getName()).results()
            .filter(match -> type.equals(match.group(1)))
            .map(match -> match.group(2).replace("\\00", "\0").replaceAll("\\\\(.)", "$1")).toList();
    }

    private static CertificateException refusal(final X509Certificate certificate, final String reason)
    {
        return new CertificateException("the certificate '" + certificate.getSubjectX500Principal() + "' " + reason);
    }

    static List<X509Certificate> certificates(final String pem, final String file) throws CertificateException
    {
        try
        {
            final List<X509Certificate> found = CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(pem.getBytes(UTF_8))).stream()
                .map(X509Certificate.class::cast).toList();
            if (found.isEmpty())
            {
                throw new CertificateException("it is empty");
            }
            return found;
        }
        catch (final CertificateException ex)
        {
            throw new CertificateException(file + " must have certificates in PEM: " + ex.getMessage(), ex);
        }
    }

    static boolean arePair(final PrivateKey key, final X509Certificate certificate) throws GeneralSecurityException
    {
        final Signature signature = Signature.getInstance(switch (key.getAlgorithm())
        {
            case "EC" -> "SHA256withECDSA";
            case "RSA" -> "SHA256withRSA";
            default -> key.getAlgorithm();
        });
        signature.initSign(key);
        final byte[] signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        try
        {
            return signature.verify(signed);
        }
        catch (final SignatureException ignore)
        {
            // The keys differ in length.
            return false;
        }
    }

    private X509Certificate firstToEnd()
    {
        return Collections.min(chain, Comparator.comparing(X509Certificate::getNotAfter));
    }

    /** Whether it is time to renew: 30 days before the end, or in the last quarter of a short validity period. */
    public boolean isEndingSoon()
    {
        final Instant end = firstToEnd().getNotAfter().toInstant();
        final Duration left = Duration.between(Instant.now(), end);
        return left.compareTo(NOTICE) < 0 &&
            left.multipliedBy(4).compareTo(Duration.between(firstToEnd().getNotBefore().toInstant(), end)) < 0;
    }

    /** Why others with the same authorities refuse this process now, as after its certificate's end; null if not. */
    String ownFault()
    {
        try
        {
            verify(chain, Instant.now());
            return null;
        }
        catch (final GeneralSecurityException ex)
        {
            return ex.getMessage();
        }
    }

    @Override
    public String toString()
    {
        return "the certificate '" + firstToEnd().getSubjectX500Principal() + "' is valid until " +
            firstToEnd().getNotAfter().toInstant();
    }
}
