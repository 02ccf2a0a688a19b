package io.ukehi.internal.security;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Runs a check of ours before the JDK's. The JDK's refusals, such as "PKIX path building failed", name neither the
 * certificate nor the remedy.
 */
final class ExplainedTrust extends X509ExtendedTrustManager
{
    /** Throws if it refuses the certificates of another process. */
    interface Check
    {
        void verify(List<X509Certificate> chain) throws GeneralSecurityException;
    }

    private final X509ExtendedTrustManager ofJdk;
    private final Check check;

    ExplainedTrust(final X509ExtendedTrustManager ofJdk, final Check check)
    {
        this.ofJdk = ofJdk;
        this.check = check;
    }

    @Override
    public void checkClientTrusted(final X509Certificate[] chain, final String authType)
        throws CertificateException
    {
        verify(chain, certificates -> ofJdk.checkClientTrusted(chain, authType));
    }

    @Override
    public void checkClientTrusted(final X509Certificate[] chain, final String authType, final Socket socket)
        throws CertificateException
    {
        verify(chain, certificates -> ofJdk.checkClientTrusted(chain, authType, socket));
    }

    @Override
    public void checkClientTrusted(final X509Certificate[] chain, final String authType, final SSLEngine engine)
        throws CertificateException
    {
        verify(chain, certificates -> ofJdk.checkClientTrusted(chain, authType, engine));
    }

    @Override
    public void checkServerTrusted(final X509Certificate[] chain, final String authType)
        throws CertificateException
    {
        verify(chain, certificates -> ofJdk.checkServerTrusted(chain, authType));
    }

    @Override
    public void checkServerTrusted(final X509Certificate[] chain, final String authType, final Socket socket)
        throws CertificateException
    {
        verify(chain, certificates -> ofJdk.checkServerTrusted(chain, authType, socket));
    }

    @Override
    public void checkServerTrusted(final X509Certificate[] chain, final String authType, final SSLEngine engine)
        throws CertificateException
    {
        verify(chain, certificates -> ofJdk.checkServerTrusted(chain, authType, engine));
    }

    private void verify(final X509Certificate[] chain, final Check checkOfJdk) throws CertificateException
    {
        try
        {
            check.verify(List.of(chain));
        }
        catch (final GeneralSecurityException ex)
        {
            throw new CertificateException(ex.getMessage());
        }
        try
        {
            checkOfJdk.verify(List.of(chain));
        }
        catch (final GeneralSecurityException ex)
        {
            throw Credentials.refusal(chain[0], "does not suit TLS (" + ex.getMessage() + "): issue it again, with " +
                "the key usage digitalSignature and the extended key usages serverAuth and clientAuth");
        }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers()
    {
        return ofJdk.getAcceptedIssuers();
    }
}
