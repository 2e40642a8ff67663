package io.stele.node.auth;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.params.RSAKeyParameters;
import org.bouncycastle.crypto.params.RSAPrivateCrtKeyParameters;
import org.bouncycastle.crypto.util.PrivateKeyFactory;
import org.bouncycastle.crypto.util.SubjectPublicKeyInfoFactory;

/** Derives a public key from a private one, which the JDK cannot do. etcd accepts {@code priv-key} alone. */
final class PublicKeys {
    private PublicKeys() {}

    static PublicKey of(PrivateKey key) throws IOException, GeneralSecurityException {
        AsymmetricKeyParameter parsed = PrivateKeyFactory.createKey(key.getEncoded());
        AsymmetricKeyParameter derived;
        if (parsed instanceof RSAPrivateCrtKeyParameters rsa) {
            derived = new RSAKeyParameters(false, rsa.getModulus(), rsa.getPublicExponent());
        } else if (parsed instanceof ECPrivateKeyParameters ec) {
            derived = new ECPublicKeyParameters(ec.getParameters().getG().multiply(ec.getD()), ec.getParameters());
        } else if (parsed instanceof Ed25519PrivateKeyParameters ed) {
            derived = ed.generatePublicKey();
        } else {
            throw new GeneralSecurityException("unsupported key type " + key.getAlgorithm());
        }
        byte[] encoded =
                SubjectPublicKeyInfoFactory.createSubjectPublicKeyInfo(derived).getEncoded();
        return KeyFactory.getInstance(key.getAlgorithm()).generatePublic(new X509EncodedKeySpec(encoded));
    }
}
