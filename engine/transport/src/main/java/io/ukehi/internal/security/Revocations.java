package io.ukehi.internal.security;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The certificates that the file of roles refuses by their fingerprints.
 * <p>
 * A fingerprint also covers the bytes that the issuer has not signed, and a thief can change those. An ECDSA signature
 * even has a twin that anybody can compute. So this class rebuilds each form in which the issuer can have written the
 * certificate, and compares the fingerprints of those too.
 */
final class Revocations
{
    /** By the number of hexadecimal digits. OpenSSL prints SHA-1 by default, and a collision could only refuse more. */
    private static final Map<Integer, String> DIGESTS = Map.of(40, "SHA-1", 64, "SHA-256");
    /** As OpenSSL, keytool, browsers and Windows show one. */
    private static final Pattern LABEL = Pattern.compile("(?i)^.*(print|sha[\\d-]*\\d)[\\s:=]+");
    /** A name may be a UUID, which has 32 digits. */
    private static final Pattern DIGITS = Pattern.compile("\\p{XDigit}{33,}");
    /** A name may be a MAC address, which has six pairs. */
    private static final Pattern PAIRS = Pattern.compile("(\\p{XDigit}{2}[: ]){8}");

    private final Set<String> fingerprints = new HashSet<>();

    /**
     * Takes a line of the file if it has a fingerprint.
     *
     * @param isRefusal whether the line's role is none.
     * @param place     stands for the line in messages.
     */
    void add(final String name, final boolean isRefusal, final String place) throws CertificateException
    {
        final Matcher label = LABEL.matcher(name);
        // Windows copies an invisible character with it.
        final String digits = label.replaceFirst("").replaceAll("[:\\s\\p{Cf}]", "").toLowerCase(Locale.ROOT);
        if (isRefusal && DIGESTS.containsKey(digits.length()) && DIGITS.matcher(digits).matches())
        {
            fingerprints.add(digits);
        }
        else if (PAIRS.matcher(name).find() || (isRefusal || label.lookingAt()) && DIGITS.matcher(digits).matches())
        {
            // As a name it would match nobody, and the certificate would stay in use.
            throw new CertificateException(place + " must have a whole fingerprint of SHA-256 or SHA-1, and the role " +
                "none: a fingerprint can only revoke");
        }
    }

    /** @param path a certificate, its issuers in turn, and the CA that this process trusts. */
    void check(final List<X509Certificate> path) throws GeneralSecurityException
    {
        for (int i = 0; i < path.size() && !fingerprints.isEmpty(); i++)
        {
            if (has(path.get(i), i + 1 < path.size() ? path.get(i + 1).getPublicKey() : null))
            {
                throw Credentials.refusal(path.get(i), "is revoked by its fingerprint in the file " +
                    Credentials.ROLES_FILE + ": use another certificate");
            }
        }
    }

    /** @param issuer null for the CA, whose certificate comes from this process's own file. */
    private boolean has(final X509Certificate certificate, final PublicKey issuer) throws GeneralSecurityException
    {
        final List<byte[]> forms = new ArrayList<>(List.of(certificate.getEncoded()));
        for (final byte[] signature : signatures(certificate, issuer))
        {
            forms.add(Der.certificate(certificate.getTBSCertificate(), signature));
        }
        for (final byte[] form : forms)
        {
            for (final String digest : DIGESTS.values())
            {
                if (fingerprints.contains(HexFormat.of().formatHex(MessageDigest.getInstance(digest).digest(form))))
                {
                    return true;
                }
            }
        }
        return false;
    }

    private static List<byte[]> signatures(final X509Certificate certificate, final PublicKey issuer)
    {
        if (issuer instanceof final ECPublicKey key && certificate.getSigAlgName().endsWith("ECDSA"))
        {
            final BigInteger[] pair = Der.integerPair(certificate.getSignature());
            return List.of(
                Der.pairOf(pair[0], pair[1]), Der.pairOf(pair[0], key.getParams().getOrder().subtract(pair[1])));
        }
        return null == issuer ? List.of() : List.of(certificate.getSignature());
    }
}
