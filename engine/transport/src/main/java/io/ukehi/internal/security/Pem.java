package io.ukehi.internal.security;

import io.ukehi.internal.os.TextFile;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Certificates in PEM (RFC 7468), as other tools write them: with text between the blocks, with a key in the same file,
 * and joined without a line break.
 */
final class Pem
{
    private static final Pattern CERTIFICATE = Pattern.compile(
        "-----BEGIN ((?:X\\.?509 |TRUSTED )?CERTIFICATE|PKCS ?#?7[A-Z ]*)-----" +
        "([A-Za-z0-9+/=\\s]*+)(-----END \\1-----)?");

    private Pem()
    {
    }

    static String of(final String label, final byte[] value)
    {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder(64, new byte[]{'\n'}).encodeToString(value) +
            "\n-----END " + label + "-----\n";
    }

    /** @param file its name, for messages. */
    static List<X509Certificate> certificates(final String text, final String file) throws CertificateException
    {
        final List<X509Certificate> found = new ArrayList<>();
        final Matcher block = CERTIFICATE.matcher(text);
        while (block.find())
        {
            final List<X509Certificate> inBlock = null == block.group(3) ? List.of() : decode(block);
            if (inBlock.isEmpty())
            {
                throw new CertificateException(file + " must have certificates in PEM, but its certificate number " +
                    (found.size() + 1) + " is cut off or damaged: copy the file again");
            }
            found.addAll(inBlock);
        }
        if (found.isEmpty())
        {
            throw new CertificateException(file + " must have certificates in PEM, but " + describe(text));
        }
        return found;
    }

    /** Empty if the block is damaged. */
    private static List<X509Certificate> decode(final Matcher block)
    {
        try
        {
            final CertificateFactory factory = CertificateFactory.getInstance("X.509");
            final InputStream in = new ByteArrayInputStream(Base64.getMimeDecoder().decode(block.group(2)));
            // OpenSSL's settings of trust follow a trusted certificate. Any other block may be a chain in PKCS #7.
            return !block.group(1).startsWith("TRUSTED") ?
                factory.generateCertificates(in).stream().map(X509Certificate.class::cast).toList() :
                List.of((X509Certificate)factory.generateCertificate(in));
        }
        catch (final CertificateException | IllegalArgumentException ignore) // These only name a field of X.509.
        {
            return List.of();
        }
    }

    /** What a file without certificates is, and the remedy. */
    private static String describe(final String text)
    {
        return text.isBlank() ? "it is empty: copy the file again" :
            text.contains("CERTIFICATE REQUEST-----") ? "it has only a request for one: let the CA sign that" :
            text.contains("PRIVATE KEY-----") ? "it has only a key: check that the files are not swapped" :
            !TextFile.isReadable(text) ?
            "it is binary: convert it with \"openssl x509 -inform der\" or \"openssl pkcs12 -nokeys\". " +
            "If it is a text, save it in UTF-8" :
            "it has no line -----BEGIN CERTIFICATE-----: if it is in Base64, decode it";
    }
}
