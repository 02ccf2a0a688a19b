package io.ukehi.internal.security;

import io.ukehi.internal.os.FileErrors;
import io.ukehi.internal.os.FileOwners;
import io.ukehi.internal.os.TextFile;
import io.ukehi.internal.settings.SecuritySetting;
import io.ukehi.internal.settings.TypedText;
import io.ukehi.statemachine.ClientIdentity;
import io.ukehi.statemachine.ClientIdentity.Role;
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
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXCertPathBuilderResult;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The files of a security directory at one moment: who this process is, and whom it admits. Immutable.
 * <p>
 * {@code tls.crt} and {@code tls.key} may be the same file, with both the key and the certificates. An expired root CA
 * in {@code ca.crt} is reported, but keeps working.
 */
public final class Credentials
{
    public static final String CERTIFICATE_FILE = "tls.crt";
    public static final String KEY_FILE = "tls.key";
    public static final String CA_FILE = "ca.crt";
    /** The name of clients on a member's own media driver. No certificate may have it. */
    public static final String LOCAL_NAME = "local";

    static final String ROLES_FILE = "roles";
    static final String ROLE_PREFIX = "ukehi-";

    private static final Pattern COMMON_NAME =
        Pattern.compile("(?i)(?:^|[,/=]\\s*)CN\\s*=\\s*([^,]+?)(?=/\\w+=|,|$)");

    private static final String OTHER_KEY =
        "copy both files again, and check that " + CERTIFICATE_FILE + " is not that of a CA";
    private static final String SERVER_USE = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_USE = "1.3.6.1.5.5.7.3.2";
    private static final int DNS_NAME = 2;
    private static final int URI_NAME = 6;
    private static final int PSS_SALT_LENGTH = 32;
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
            if (!hasRoles)
            {
                // Otherwise the names that the file refuses would be let in.
                refuseMisnamed(directory, ROLES_FILE);
            }
            return new Texts(read(directory, CERTIFICATE_FILE), read(directory, KEY_FILE), read(directory, CA_FILE),
                hasRoles ? read(directory, ROLES_FILE) : "");
        }

        private static String read(final Path directory, final String name) throws IOException
        {
            try
            {
                // The user who has planted a file could supply a CA, and so get any role.
                FileOwners.refuseIfPlanted(directory.resolve(name));
                return TextFile.read(directory.resolve(name)).replace(String.valueOf(TextFile.BYTE_ORDER_MARK), "");
            }
            catch (final NoSuchFileException ex)
            {
                FileErrors.refuseBrokenLink(directory.resolve(name));
                refuseMisnamed(directory, name);
                throw new IOException(name + " is missing: \"ukehi certificates\" makes it", ex);
            }
            catch (final AccessDeniedException ex)
            {
                throw new IOException(name + " cannot be read by this user", ex);
            }
        }

        /**
         * Looks for a missing file in other capitals, or with an extension that an editor adds and Windows hides. Names
         * such as {@code roles.bak} and {@code roles.new} are set aside on purpose.
         */
        private static void refuseMisnamed(final Path directory, final String name) throws IOException
        {
            final Pattern similar = Pattern.compile("(?i)" + Pattern.quote(name) + "(\\.(txt|rtf|conf|cfg|pem))*[. ]*");
            // A directory that this user cannot list may still have readable files.
            for (final String found : Objects.requireNonNullElse(directory.toFile().list(), new String[0]))
            {
                if (!name.equals(found) && similar.matcher(found).matches())
                {
                    throw new IOException(name + " is missing, but there is '" + found + "': rename it to " + name +
                        ", or move it out of the directory. Windows may hide its extension");
                }
            }
        }

        /** Without the key, which may also be in the file of the certificate. */
        @Override
        public String toString()
        {
            return "the files of a security directory";
        }
    }

    final Texts texts;
    final SSLContext context;
    final SSLSocketFactory sockets;
    private final List<X509Certificate> chain;
    private final PrivateKey key;
    private final List<X509Certificate> authorityList;
    private final KeyStore authorities = KeyStore.getInstance("PKCS12");
    private final List<Rule> rules = new ArrayList<>();
    private final Revocations revocations = new Revocations();

    Credentials(final Texts texts) throws IOException, GeneralSecurityException
    {
        this.texts = texts;
        chain = Pem.certificates(texts.certificate, CERTIFICATE_FILE);
        key = keyOfFirst(texts.key, chain, texts.certificate.contains("BEGIN PKCS"));
        authorityList = Pem.certificates(texts.authorities, CA_FILE);
        authorities.load(null, null);
        for (final X509Certificate authority : authorityList)
        {
            authorities.setCertificateEntry("ca" + authorities.size(), authority);
        }
        final List<String> lines = texts.roles.lines().map(String::strip).toList();
        for (int i = 0; i < lines.size(); i++)
        {
            addRule(lines.get(i).replaceFirst("(^|\\s+)#.*", ""), "line " + (i + 1) + " of " + ROLES_FILE);
        }

        context = newContext(other -> verify(other, Instant.now()));
        // No ticket may live so long (RFC 8446, 4.6.1), so the JDK issues none, and each key exchange proves the keys.
        context.getServerSessionContext().setSessionTimeout((int)Duration.ofDays(8).toSeconds());
        sockets = context.getSocketFactory();
    }

    private static PrivateKey keyOfFirst(
        final String pem, final List<X509Certificate> certificates, final boolean isBundle)
        throws GeneralSecurityException
    {
        for (int i = 1; i < certificates.size(); i++)
        {
            if (isKeyOf(pem, certificates.get(i)) && !isKeyOf(pem, certificates.getFirst()))
            {
                throw new KeyException(KEY_FILE + " is not the key of the first certificate in " + CERTIFICATE_FILE +
                    ", but of its certificate number " + (i + 1) + ": change their order, so that this process's " +
                    "certificate comes before those of its CAs" + (isBundle ? ". \"openssl pkcs7 -print_certs\" " +
                    "unpacks the bundle" : ""));
            }
        }
        final PrivateKey found = Der.privateKey(pem, KEY_FILE, certificates.getFirst().getPublicKey(), OTHER_KEY);
        if (!arePair(found, certificates.getFirst()))
        {
            throw new KeyException(KEY_FILE + " is not the key of the first certificate in " + CERTIFICATE_FILE + ": " +
                OTHER_KEY);
        }
        return found;
    }

    private static boolean isKeyOf(final String pem, final X509Certificate certificate)
    {
        try
        {
            return arePair(Der.privateKey(pem, KEY_FILE, certificate.getPublicKey(), OTHER_KEY), certificate);
        }
        catch (final GeneralSecurityException ignore) // The key is of another kind.
        {
            return false;
        }
    }

    private SSLContext newContext(final ExplainedTrust.Check check) throws GeneralSecurityException
    {
        final TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(authorities);
        final SSLContext made = SSLContext.getInstance("TLSv1.3");
        made.init(new KeyManager[]{new OwnKey(key, chain)},
            new TrustManager[]{new ExplainedTrust((X509ExtendedTrustManager)trust.getTrustManagers()[0], check)},
            null);
        return made;
    }

    /** Makes connections of TLS whose handshake fails unless the other side has the role member. */
    public SSLSocketFactory socketsToMembers()
    {
        try
        {
            return newContext(this::admitMember).getSocketFactory();
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IllegalStateException("the constructor has made a context from the same files", ex);
        }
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
            final boolean hasNoCertificate = isMember && ex.getCause() instanceof NoSuchFileException &&
                Files.notExists(directory.resolve(CERTIFICATE_FILE));
            throw new IllegalArgumentException("in " + directory + ", " + (hasNoCertificate ?
                CERTIFICATE_FILE + " is missing. " + SecuritySetting.REMEDY : ex.getMessage()), ex);
        }
    }

    /** The name in this process's own certificate. */
    public String ownName() throws CertificateException
    {
        return nameOf(chain.getFirst());
    }

    Credentials check(final boolean isMember) throws GeneralSecurityException
    {
        final List<X509Certificate> path = verify(chain, Instant.now());
        final X509Certificate own = chain.getFirst();
        final List<String> uses = own.getExtendedKeyUsage();
        if (null != uses && (!uses.contains(CLIENT_USE) || isMember && !uses.contains(SERVER_USE)))
        {
            throw refusal(own, "needs the extended key usage clientAuth" + (isMember ? " and serverAuth" : ""));
        }
        // The members decide about a client's role, and may have a file of roles that the client lacks.
        if (isMember && Role.MEMBER != identify(path).role())
        {
            throw refusal(own, "has the role " + identify(path).role() + ", and a member needs the role member");
        }
        return this;
    }

    /** @param place stands for the line in messages, because a wrong line may be a pasted secret. */
    private void addRule(final String line, final String place) throws CertificateException
    {
        if (line.isEmpty())
        {
            return;
        }
        if (!TextFile.isReadable(line))
        {
            // The name would match no certificate, and a line that refuses somebody would let them in.
            throw new CertificateException(place + " " + TextFile.NOT_UTF_8);
        }
        final String[] parts = line.split("\\s+(?=\\S+$)");
        final Role role = roleNamed(parts[parts.length - 1]);
        if (2 != parts.length || null == role && !"none".equalsIgnoreCase(parts[1]))
        {
            throw new CertificateException(place + " must be a name and one of none, read, write, admin, member");
        }
        final String name = nameOfRule(place, TypedText.unquoted(parts[0]), role);
        // A name may look like a fingerprint, so the line counts as both.
        revocations.add(name, null == role, place);
        rules.add(new Rule(Pattern.compile(
            Arrays.stream(name.split("\\*", -1)).map(Pattern::quote)
                .collect(Collectors.joining(".*")),
            Pattern.DOTALL), role));
    }

    /**
     * Our messages show a holder by its subject, so people write that too. A rule matches only the common name, so it
     * would match more holders than a subject says. That is safe only where it refuses one name.
     */
    private static String nameOfRule(final String place, final String written, final Role role)
        throws CertificateException
    {
        final Matcher subject = COMMON_NAME.matcher(written);
        if (!subject.find())
        {
            return written;
        }
        if (null != role || subject.group(1).contains("*"))
        {
            throw new CertificateException(place + " has a subject, but a rule " +
                "looks at nothing but the common name: write only the name, without CN= and the other parts");
        }
        return subject.group(1).strip();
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
        return identify(verify(otherChain, time));
    }

    void admitMember(final List<X509Certificate> otherChain) throws GeneralSecurityException
    {
        if (Role.MEMBER != admit(otherChain, Instant.now()).role())
        {
            throw new GeneralSecurityException("its certificate does not have the role member");
        }
    }

    /** Returns the first certificate, and its issuers up to a CA of this process. */
    private List<X509Certificate> verify(final List<X509Certificate> certificates, final Instant time)
        throws GeneralSecurityException
    {
        final X509Certificate first = certificates.getFirst();
        checkTime(first, time);
        final X509CertSelector target = new X509CertSelector();
        target.setCertificate(first);
        final PKIXBuilderParameters parameters = new PKIXBuilderParameters(authorities, target);
        parameters.setRevocationEnabled(false);
        parameters.setDate(Date.from(time));
        parameters.addCertStore(CertStore.getInstance("Collection", new CollectionCertStoreParameters(certificates)));
        try
        {
            final PKIXCertPathBuilderResult built =
                (PKIXCertPathBuilderResult)CertPathBuilder.getInstance("PKIX").build(parameters);
            return Stream.concat(built.getCertPath().getCertificates().stream().map(X509Certificate.class::cast),
                Stream.of(built.getTrustAnchor().getTrustedCert())).toList();
        }
        catch (final CertPathBuilderException ignore) // Its message only says that there is no path.
        {
            final List<X509Certificate> path = pathOf(certificates);
            if (authorityList.contains(path.getLast()))
            {
                for (final X509Certificate certificate : path.subList(0, path.size() - 1))
                {
                    checkTime(certificate, time);
                }
                throw refusal(first, "has an issuer that may not issue it, or a key or signature that the JDK calls " +
                    "too weak: \"openssl verify -auth_level 2\" says which");
            }
            throw refusal(first, "is from " + path.getLast().getIssuerX500Principal() + ", to which no CA in " +
                CA_FILE + " leads: add that CA, or take a certificate from another");
        }
    }

    private static void checkTime(final X509Certificate certificate, final Instant time) throws CertificateException
    {
        final Validity validity = Validity.of(certificate);
        if (!validity.includes(time))
        {
            throw refusal(certificate,
                "is valid only from " + validity.begin() + " to " + validity.end() + ": renew it, or check the clock");
        }
    }

    /**
     * The first certificate and its issuers, up to a CA of this process if there is one. It follows only signatures, so
     * that it also finds the certificate that has expired. Of several with the same key it takes the last to end.
     */
    private List<X509Certificate> pathOf(final List<X509Certificate> certificates)
    {
        final List<X509Certificate> path = new ArrayList<>(List.of(certificates.getFirst()));
        while (!authorityList.contains(path.getLast()))
        {
            final Optional<X509Certificate> issuer = issuerAmong(authorityList, path)
                .or(() -> issuerAmong(certificates, path));
            if (issuer.isEmpty())
            {
                break;
            }
            path.add(issuer.get());
        }
        return path;
    }

    private static Optional<X509Certificate> issuerAmong(
        final List<X509Certificate> candidates, final List<X509Certificate> path)
    {
        return candidates.stream()
            .filter(candidate -> !path.contains(candidate) && hasIssued(candidate, path.getLast()))
            .max(Comparator.comparing(X509Certificate::getNotAfter));
    }

    private static boolean hasIssued(final X509Certificate issuer, final X509Certificate certificate)
    {
        if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal()))
        {
            return false;
        }
        try
        {
            certificate.verify(issuer.getPublicKey());
            return true;
        }
        catch (final GeneralSecurityException ignore) // Another CA has the same name.
        {
            return false;
        }
    }

    /** @param path from {@link #verify}. */
    private ClientIdentity identify(final List<X509Certificate> path) throws GeneralSecurityException
    {
        revocations.check(path);
        final X509Certificate certificate = path.getFirst();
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
                    throw refusal(certificate, "is refused by the file " + ROLES_FILE + ": give it a role there, " +
                        "or use another certificate");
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

    static List<String> attributes(final X509Certificate certificate, final String type)
    {
        return ATTRIBUTE.matcher(certificate.getSubjectX500Principal().getName()).results()
            .filter(match -> type.equals(match.group(1)))
            .map(match -> match.group(2).replace("\\00", "\0").replaceAll("\\\\(.)", "$1")).toList();
    }

    static CertificateException refusal(final X509Certificate certificate, final String reason)
    {
        return new CertificateException("the certificate '" + certificate.getSubjectX500Principal() + "' " + reason);
    }

    static boolean arePair(final PrivateKey key, final X509Certificate certificate) throws GeneralSecurityException
    {
        final Signature signature = Signature.getInstance(switch (key.getAlgorithm())
        {
            case "EC" -> "SHA256withECDSA";
            case "RSA" -> "SHA256withRSA";
            default -> key.getAlgorithm();
        });
        if ("RSASSA-PSS".equals(key.getAlgorithm()))
        {
            // Such a key may be restricted to parameters of its own.
            signature.setParameter(Objects.requireNonNullElse(((RSAKey)key).getParams(),
                new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, PSS_SALT_LENGTH, 1)));
        }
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

    /** Of this process's certificate, its issuers and their CA: the one that ends first. */
    public Validity firstToEnd()
    {
        return Validity.of(Collections.min(pathOf(chain), Comparator.comparing(X509Certificate::getNotAfter)));
    }

    /** Why others with the same authorities refuse this process now, as after its certificate's end; null if not. */
    public String ownFault()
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
}
