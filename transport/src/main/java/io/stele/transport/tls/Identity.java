package io.stele.transport.tls;

import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * A certificate chain with its private key. It is presented whichever CAs the other end asks for, so that a wrong CA
 * is reported as such and not as a missing certificate.
 */
final class Identity extends X509ExtendedKeyManager {
    private static final String ALIAS = "stele";

    private final List<X509Certificate> chain;
    private final PrivateKey key;

    Identity(Path certFile, Path keyFile) {
        chain = Pem.certificates(certFile);
        key = Pem.privateKey(keyFile);
        try {
            if (!Certificates.isKeyPair(key, chain.get(0).getPublicKey())) {
                throw new TlsException("the private key in " + keyFile + " does not match "
                        + Certificates.describe(chain.get(0)) + ", the first in " + certFile);
            }
        } catch (GeneralSecurityException e) {
            throw new TlsException(
                    "cannot use the private key in " + keyFile + " with the certificate in " + certFile + ": "
                            + e.getMessage(),
                    e);
        }
    }

    List<X509Certificate> chain() {
        return chain;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return chain.toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return key;
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return new String[] {ALIAS};
    }

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return ALIAS;
    }

    @Override
    public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return ALIAS;
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return new String[] {ALIAS};
    }

    @Override
    public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return ALIAS;
    }

    @Override
    public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return ALIAS;
    }
}
