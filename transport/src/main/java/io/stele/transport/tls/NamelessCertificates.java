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
 * Lets TLS handshakes receive certificates with an empty subject or issuer, and the others that
 * {@link LenientCertificate} describes. Both the JDK and Netty parse the remote end's certificates with the process's
 * first X.509 factory, so only a command or an application may install this, never a library.
 */
@SuppressWarnings("serial") // providers are not serialized
public final class NamelessCertificates extends Provider {
    private static final String X509 = "X.509";

    private NamelessCertificates(CertificateFactory jdk) {
        super("SteleX509", "1", "X.509 certificates with an empty subject or issuer");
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
            Security.insertProviderAt(new NamelessCertificates(CertificateFactory.getInstance(X509)), 1);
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
            if (!(in instanceof ByteArrayInputStream array)) {
                return jdk.generateCertificate(in);
            }
            array.mark(0);
            Der.checkLengths(array.readAllBytes());
            array.reset();
            try {
                return jdk.generateCertificate(array);
            } catch (CertificateException e) {
                array.reset();
                return LenientCertificate.parse(array.readAllBytes(), jdk);
            }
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
