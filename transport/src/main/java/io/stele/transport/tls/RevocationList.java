package io.stele.transport.tls;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.cert.CRLException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;

/** A CRL. The JDK refuses that of a CA without a subject, so it parses a copy in which the issuer is filled in. */
final class RevocationList {
    private static final int INTEGER_TAG = 0x02;

    private final X509CRL list;
    private final boolean hasIssuer;

    private RevocationList(byte[] encoded, boolean hasIssuer) throws GeneralSecurityException {
        list = (X509CRL) CertificateFactory.getInstance("X.509").generateCRL(new ByteArrayInputStream(encoded));
        this.hasIssuer = hasIssuer;
    }

    /** A list that has another fault than an empty issuer fails as it does in the JDK. */
    static RevocationList parse(byte[] encoded) throws GeneralSecurityException {
        Der.checkLengths(encoded);
        try {
            return new RevocationList(encoded, true);
        } catch (CRLException refusal) {
            try {
                return new RevocationList(withIssuer(encoded), false);
            } catch (CRLException | TlsException e) {
                refusal.addSuppressed(e);
                throw refusal;
            }
        }
    }

    private static byte[] withIssuer(byte[] encoded) throws CRLException {
        Der whole = new Der(0, encoded).child(0);
        Der body = whole.child(0);
        int issuerAt = body.child(0).tag() == INTEGER_TAG ? 2 : 1; // the version is optional
        if (body.child(issuerAt).content().length > 0) {
            throw new CRLException("the issuer is not empty");
        }
        return whole.with(0, body.with(issuerAt, LenientCertificate.placeholderName()))
                .encoded();
    }

    /** Whether one of the lists has the certificate's issuer and serial number. */
    static boolean anyRevokes(List<RevocationList> lists, X509Certificate certificate) {
        return lists.stream().anyMatch(each -> each.revokes(certificate));
    }

    private boolean revokes(X509Certificate certificate) {
        if (hasIssuer) {
            return list.isRevoked(certificate);
        }
        return certificate.getIssuerX500Principal().getName().isEmpty()
                && list.getRevokedCertificate(certificate.getSerialNumber()) != null;
    }
}
