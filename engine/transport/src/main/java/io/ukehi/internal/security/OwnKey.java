package io.ukehi.internal.security;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * Always presents this process's certificate. The JDK's key manager presents none to a member that names other CAs, and
 * then neither side can say which certificate is wrong.
 */
final class OwnKey extends X509ExtendedKeyManager
{
    private static final String ALIAS = "own";

    private final PrivateKey key;
    private final List<X509Certificate> chain;

    OwnKey(final PrivateKey key, final List<X509Certificate> chain)
    {
        this.key = key;
        this.chain = chain;
    }

    /** The JDK asks for one kind of key after the other. */
    private String aliasFor(final String... keyTypes)
    {
        return List.of(keyTypes).contains(chain.getFirst().getPublicKey().getAlgorithm()) ? ALIAS : null;
    }

    @Override
    public String chooseClientAlias(final String[] keyTypes, final Principal[] issuers, final Socket socket)
    {
        return aliasFor(keyTypes);
    }

    @Override
    public String chooseServerAlias(final String keyType, final Principal[] issuers, final Socket socket)
    {
        return aliasFor(keyType);
    }

    @Override
    public String[] getClientAliases(final String keyType, final Principal[] issuers)
    {
        return null == aliasFor(keyType) ? null : new String[]{ALIAS};
    }

    @Override
    public String[] getServerAliases(final String keyType, final Principal[] issuers)
    {
        return getClientAliases(keyType, issuers);
    }

    @Override
    public X509Certificate[] getCertificateChain(final String alias)
    {
        return chain.toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(final String alias)
    {
        return key;
    }
}
