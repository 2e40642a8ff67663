package io.stele.transport.tls;

import io.netty.handler.ssl.OpenSslCertificateException;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.ResumableX509ExtendedTrustManager;
import java.net.Socket;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The one place where the other end's certificate is verified, for every listener and every outgoing connection, and
 * also when a session is resumed: dates, CA, revocation, allowed names and the server's host name.
 */
final class CertificateCheck extends X509ExtendedTrustManager implements ResumableX509ExtendedTrustManager {
    private static final int X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY = 20;
    private static final int X509_V_ERR_CERT_REJECTED = 28;

    private final TlsSettings settings;
    private final Supplier<TrustedAuthorities> authorities;
    private final Supplier<List<X509CRL>> revocations;

    CertificateCheck(
            TlsSettings settings, Supplier<TrustedAuthorities> authorities, Supplier<List<X509CRL>> revocations) {
        this.settings = settings;
        this.authorities = authorities;
        this.revocations = revocations;
    }

    /** As in etcd, the CRL file is trusted as it is: its signature and its dates are not checked. */
    boolean isRevoked(List<X509Certificate> chain) {
        List<X509CRL> lists = revocations.get();
        if (lists.isEmpty()) {
            return false;
        }
        // A client need not send a revoked intermediate CA that is in the bundle.
        Predicate<X509Certificate> isListed = each -> lists.stream().anyMatch(list -> list.isRevoked(each));
        Stream<X509Certificate> issuers =
                authorities.get().certificates().stream().filter(isListed);
        return chain.stream().anyMatch(isListed)
                || issuers.anyMatch(ca -> chain.stream().anyMatch(each -> Certificates.isSignedBy(each, ca)));
    }

    private void check(X509Certificate[] chain, boolean isClient) throws CertificateException {
        X509Certificate leaf = chain[0];
        String problem = Certificates.validityProblem(leaf);
        if (problem != null) {
            throw rejection(problem, BasicReason.EXPIRED);
        }
        authorities.get().validate(chain, isClient);
        String name = Certificates.describe(leaf);
        if (isRevoked(List.of(chain))) {
            throw rejection(
                    name + " (serial " + leaf.getSerialNumber().toString(16) + ") is revoked by " + settings.crlFile(),
                    BasicReason.REVOKED);
        }
        List<String> commonNames = settings.allowedCommonNames();
        if (!commonNames.isEmpty() && !commonNames.contains(Certificates.commonName(leaf))) {
            throw new CertificateException(name + " has none of the allowed common names " + commonNames);
        }
        List<String> hosts = settings.allowedHostnames();
        if (!hosts.isEmpty() && hosts.stream().noneMatch(host -> Certificates.isValidFor(leaf, host))) {
            throw new CertificateException(name + " is valid for none of the allowed host names " + hosts);
        }
    }

    private void checkServer(X509Certificate[] chain, String dialledHost) throws CertificateException {
        if (settings.insecureSkipVerify()) {
            return;
        }
        check(chain, false);
        String host = settings.serverName().isEmpty() ? dialledHost : settings.serverName();
        if (host == null || !Certificates.isValidFor(chain[0], host)) {
            throw new CertificateException(Certificates.describe(chain[0]) + " is not valid for " + host
                    + ": its subject alternative names are " + Certificates.hosts(chain[0]));
        }
    }

    /** The reason selects the TLS alert, which is all that the other end learns. */
    private static CertificateException rejection(String message, BasicReason reason) {
        return new CertificateException(message, new CertPathValidatorException(message, null, null, -1, reason));
    }

    /** For a failure without such a reason, BoringSSL would send "internal error". */
    private static CertificateException withAlert(CertificateException failure, SSLEngine engine) {
        if (!(engine instanceof ReferenceCountedOpenSslEngine)
                || failure.getCause() instanceof CertPathValidatorException) {
            return failure;
        }
        int code = TrustedAuthorities.isUnknownAuthority(failure)
                ? X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY
                : X509_V_ERR_CERT_REJECTED;
        return new OpenSslCertificateException(failure.getMessage(), failure, code);
    }

    /** None are announced, so that a client with a certificate of another CA sends it and the log can name it. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(chain, true);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        check(chain, true);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        try {
            check(chain, true);
        } catch (CertificateException e) {
            throw withAlert(e, engine);
        }
    }

    @Override
    public void resumeClientTrusted(X509Certificate[] chain, SSLEngine engine) throws CertificateException {
        check(chain, true);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        checkServer(chain, null);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkServer(chain, ((SSLSocket) socket).getHandshakeSession().getPeerHost());
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        try {
            checkServer(chain, engine.getPeerHost());
        } catch (CertificateException e) {
            throw withAlert(e, engine);
        }
    }

    @Override
    public void resumeServerTrusted(X509Certificate[] chain, SSLEngine engine) throws CertificateException {
        checkServer(chain, engine.getPeerHost());
    }
}
