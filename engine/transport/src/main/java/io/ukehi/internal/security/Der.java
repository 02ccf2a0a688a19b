package io.ukehi.internal.security;

import io.ukehi.internal.os.TextFile;
import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads private keys. The JDK takes only PKCS #8, so an older form is wrapped in that, with a little DER (X.690). */
final class Der
{
    private static final int INTEGER = 0x02;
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

    /** The first part of a public key names its algorithm, in less than 128 bytes. */
    private static byte[] algorithmOf(final PublicKey key)
    {
        final byte[] encoded = key.getEncoded();
        final int begin = 2 + (encoded[1] < 0 ? encoded[1] & 0x7F : 0);
        return Arrays.copyOfRange(encoded, begin, begin + 2 + encoded[begin + 1]);
    }
}
