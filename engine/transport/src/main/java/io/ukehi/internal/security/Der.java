package io.ukehi.internal.security;

import io.ukehi.internal.os.TextFile;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The little DER (X.690) for which the JDK has no API. It takes private keys only as PKCS #8, so an older form is
 * wrapped in that. And {@link Revocations} puts certificates together from their parts.
 */
final class Der
{
    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int OCTET_STRING = 0x04;
    private static final int SEQUENCE = 0x30;
    private static final Pattern KEY =
        Pattern.compile("-----BEGIN (RSA |EC )?PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END ");

    private Der()
    {
    }

    /** A value of less than 64 KiB: its tag, its length, and its parts. */
    private static byte[] of(final int tag, final byte[]... parts)
    {
        final int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0xFF)
        {
            out.write(0x82);
            out.write(length >> Byte.SIZE);
        }
        else if (length > 0x7F)
        {
            out.write(0x81);
        }
        out.write(length);
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    /** Reads a key as PKCS #8, or in the older forms for RSA and EC that OpenSSL and cert-manager write. */
    static PrivateKey privateKey(final String pem, final String file, final PublicKey publicKey, final String remedy)
        throws GeneralSecurityException
    {
        final Matcher block = KEY.matcher(pem);
        if (!block.find())
        {
            throw new KeyException(file + " has no PRIVATE KEY in PEM without a password: convert it with " +
                "\"openssl pkey\", which also removes a password" +
                (TextFile.isReadable(pem) ? "" : ". If it is a text, save it in UTF-8 instead"));
        }
        try
        {
            final byte[] key = Base64.getMimeDecoder().decode(block.group(2));
            return KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(
                null == block.group(1) ? key :
                of(SEQUENCE, of(INTEGER, new byte[1]), algorithmOf(publicKey), of(OCTET_STRING, key))));
        }
        catch (final IllegalArgumentException | InvalidKeySpecException ex)
        {
            throw new KeyException(
                "the key is damaged, or does not fit the " + publicKey.getAlgorithm() + " key of the first " +
                "certificate: " + remedy, ex);
        }
    }

    /** The first part of a public key names its algorithm. */
    private static byte[] algorithmOf(final PublicKey key)
    {
        return partsOf(key.getEncoded()).getFirst();
    }

    /** @param signed the part that the issuer has signed. Its first sequence names the algorithm (RFC 5280, 4.1). */
    static byte[] certificate(final byte[] signed, final byte[] signature)
    {
        final byte[] algorithm = partsOf(signed).stream().filter(part -> SEQUENCE == part[0]).findFirst().orElseThrow();
        return of(SEQUENCE, signed, algorithm, of(BIT_STRING, new byte[1], signature));
    }

    /** The two numbers of an ECDSA signature that the JDK has verified. */
    static BigInteger[] integerPair(final byte[] signature)
    {
        return partsOf(signature).stream()
            .map(part -> new BigInteger(1, Arrays.copyOfRange(part, headLength(part, 0), part.length)))
            .toArray(BigInteger[]::new);
    }

    static byte[] pairOf(final BigInteger first, final BigInteger second)
    {
        return of(SEQUENCE, of(INTEGER, first.toByteArray()), of(INTEGER, second.toByteArray()));
    }

    /** The values in a sequence that the JDK has parsed, each with its tag and its length. */
    private static List<byte[]> partsOf(final byte[] sequence)
    {
        final List<byte[]> parts = new ArrayList<>();
        for (int at = headLength(sequence, 0); at < sequence.length; at += parts.getLast().length)
        {
            final int head = headLength(sequence, at);
            final int length = 2 == head ? sequence[at + 1] : new BigInteger(1, sequence, at + 2, head - 2).intValue();
            parts.add(Arrays.copyOfRange(sequence, at, at + head + length));
        }
        return parts;
    }

    private static int headLength(final byte[] bytes, final int at)
    {
        return 2 + (bytes[at + 1] < 0 ? bytes[at + 1] & 0x7F : 0);
    }
}
