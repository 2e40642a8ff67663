package io.stele.transport.tls;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.security.Provider;
import java.security.Security;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertPath;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateFactorySpi;
import java.util.Collection;
import java.util.List;

/**
 * Applies {@link Der#checkLengths} to the certificates of a handshake, which come from a client that is not yet
 * authenticated, and takes a {@link SubjectlessCertificate}. Both the JDK and Netty parse them with the process's first
 * X.509 factory, so only a command may install this, never a library.
 */
@SuppressWarnings("serial") // providers are not serialized
public final class CheckedCertificates extends Provider {
    private static final String X509 = "X.509";

    private CheckedCertificates(CertificateFactory jdk) {
        super("SteleX509", "1", "The JDK's X.509 parser, for DER only");
        putService(new Service(this, "CertificateFactory", X509, Factory.class.getName(), null, null) {
            @Override
            public Object newInstance(Object unused) {
                return new Factory(jdk);
            }
        });
    }

    /** Call it before the first use of TLS. A second call does nothing. */
    public static void install() {
        try {
            Security.insertProviderAt(new CheckedCertificates(CertificateFactory.getInstance(X509)), 1);
        } catch (CertificateException e) {
            throw new TlsException("this JVM cannot read X.509 certificates", e);
        }
    }

    private static final class Factory extends CertificateFactorySpi {
        private final CertificateFactory jdk;

        Factory(CertificateFactory jdk) {
            this.jdk = jdk;
        }

        /** A handshake passes each certificate as an array of its own. */
        @Override
        public Certificate engineGenerateCertificate(InputStream in) throws CertificateException {
            if (in instanceof ByteArrayInputStream array) {
                array.mark(0);
                byte[] bytes = array.readAllBytes();
                array.reset();
                if (Der.isOneElement(bytes)) {
                    return SubjectlessCertificate.parse(array.readAllBytes(), jdk);
                }
                Der.checkLengths(bytes);
            }
            return jdk.generateCertificate(in);
        }

        @Override
        public Collection<? extends Certificate> engineGenerateCertificates(InputStream in)
                throws CertificateException {
            return jdk.generateCertificates(in);
        }

        @Override
        public CertPath engineGenerateCertPath(List<? extends Certificate> certificates) throws CertificateException {
            return jdk.generateCertPath(certificates);
        }

        @Override
        public CRL engineGenerateCRL(InputStream in) throws CRLException {
            return jdk.generateCRL(in);
        }

        @Override
        public Collection<? extends CRL> engineGenerateCRLs(InputStream in) throws CRLException {
            return jdk.generateCRLs(in);
        }
    }
}
