package io.stele.node.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.stele.machine.auth.Principal;
import io.stele.settings.AuthConfig;
import io.stele.settings.ConfigException;
import io.stele.transport.tls.Pem;
import io.stele.transport.tls.TlsException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.text.ParseException;
import java.util.Arrays;
import java.util.Date;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One key of {@code --auth-token jwt}: signs and verifies etcd's claims, with the configured algorithm only. */
final class JwtKey {
    private static final String CREDENTIAL_CLAIM = "stele_credential";
    private static final Logger LOG = LoggerFactory.getLogger(JwtKey.class);
    private static final int SECRET_LENGTH_ADVISED = 32;
    private static final int SECRET_LENGTH_PADDED = 64;
    private static final int SECRET_LENGTH_MAX = 64 * 1024;

    private final JWSAlgorithm algorithm;
    private final JWSSigner signer;
    private final JWSVerifier verifier;

    private JwtKey(JWSAlgorithm algorithm, JWSSigner signer, JWSVerifier verifier) {
        this.algorithm = algorithm;
        this.signer = signer;
        this.verifier = verifier;
    }

    /** Throws a {@link ConfigException} that names the cause. */
    static JwtKey load(AuthConfig.Jwt config) {
        JWSAlgorithm algorithm = JWSAlgorithm.parse(config.signMethod());
        try {
            JwtKey key = JWSAlgorithm.Family.HMAC_SHA.contains(algorithm)
                    ? loadSecret(algorithm, config.privateKey())
                    : loadPair(algorithm, config);
            if (!key.verifier.supportedJWSAlgorithms().contains(algorithm)) {
                throw new GeneralSecurityException("the key's type or curve does not fit the sign-method");
            }
            if (key.canSign() && key.verify(key.sign("self-test", 1, null, 0)) == null) {
                throw new GeneralSecurityException("pub-key does not match priv-key");
            }
            return key;
        } catch (IOException e) {
            Path directory =
                    config.privateKey() == null ? null : config.privateKey().getParent();
            if (!(e instanceof AccessDeniedException) && (directory == null || !Files.isDirectory(directory))) {
                // The value may be the secret itself, which the log's masking cannot recognize by its form.
                throw new ConfigException("--auth-token: cannot read the file that priv-key names; it takes the name of"
                        + " a file, not the secret");
            }
            throw new ConfigException("--auth-token: cannot read " + config.privateKey() + ": " + e);
        } catch (GeneralSecurityException
                | JOSEException
                | TlsException
                | IllegalArgumentException
                | IllegalStateException e) {
            throw new ConfigException("--auth-token: cannot use the " + algorithm + " key: " + e.getMessage());
        }
    }

    boolean canSign() {
        return signer != null;
    }

    /** {@code credential}: null for none. */
    String sign(String user, long authRevision, String credential, long expiresSeconds) {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(algorithm).type(JOSEObjectType.JWT).build(),
                new JWTClaimsSet.Builder()
                        .claim("username", user)
                        .claim("revision", authRevision)
                        .claim(CREDENTIAL_CLAIM, credential)
                        .claim("exp", expiresSeconds)
                        .build());
        try {
            token.sign(signer);
        } catch (JOSEException e) {
            throw new IllegalStateException("cannot sign a JWT: " + e.getMessage(), e);
        }
        return token.serialize();
    }

    /** The claims of a token that this key signed, whether or not it has expired; null for any other text. */
    Claims verify(String text) {
        try {
            SignedJWT token = SignedJWT.parse(text);
            if (!algorithm.equals(token.getHeader().getAlgorithm()) || !token.verify(verifier)) {
                return null;
            }
            // Nimbus skips stray characters. Endless spellings of one token would fill the cache of verified ones.
            if (!text.equals(new String(token.getSigningInput(), UTF_8) + "."
                    + Base64URL.encode(token.getSignature().decode()))) {
                return null;
            }
            JWTClaimsSet claims = token.getJWTClaimsSet();
            String user = claims.getStringClaim("username");
            Long revision = claims.getLongClaim("revision");
            if (user == null || revision == null || !Principal.isValidName(user)) {
                return null;
            }
            return new Claims(
                    new Principal(Principal.Kind.JWT_USER, user, revision),
                    claims.getStringClaim(CREDENTIAL_CLAIM),
                    millis(claims.getNotBeforeTime(), Long.MIN_VALUE),
                    millis(claims.getExpirationTime(), Long.MAX_VALUE));
        } catch (ParseException | JOSEException | RuntimeException e) { // Nimbus throws unchecked ones on odd headers
            LOG.debug("rejected a malformed JWT: {}", e.getClass().getSimpleName());
            return null;
        }
    }

    private static long millis(Date time, long absent) {
        return time == null ? absent : time.toInstant().toEpochMilli();
    }

    private static JwtKey loadSecret(JWSAlgorithm algorithm, Path file)
            throws IOException, GeneralSecurityException, JOSEException {
        byte[] secret;
        try (InputStream in = Files.newInputStream(file)) {
            secret = in.readNBytes(SECRET_LENGTH_MAX + 1);
        }
        if (secret.length == 0 || secret.length > SECRET_LENGTH_MAX) {
            throw new GeneralSecurityException(file + " must hold 1 to " + SECRET_LENGTH_MAX + " bytes");
        }
        if (secret.length < SECRET_LENGTH_ADVISED) {
            LOG.warn(
                    "the JWT secret in {} is short enough to guess; use {} or more random bytes",
                    file,
                    SECRET_LENGTH_ADVISED);
        }
        // etcd accepts short secrets and Nimbus does not. HMAC pads with zeros itself, so signatures are the same.
        byte[] padded = Arrays.copyOf(secret, Math.max(secret.length, SECRET_LENGTH_PADDED));
        return new JwtKey(algorithm, new MACSigner(padded), new MACVerifier(padded));
    }

    private static JwtKey loadPair(JWSAlgorithm algorithm, AuthConfig.Jwt config)
            throws IOException, GeneralSecurityException, JOSEException {
        PrivateKey secret = config.privateKey() == null ? null : Pem.privateKey(config.privateKey());
        PublicKey key = config.publicKey() == null ? PublicKeys.of(secret) : Pem.publicKey(config.publicKey());
        if (secret != null && !secret.getAlgorithm().equals(key.getAlgorithm())) {
            throw new GeneralSecurityException("pub-key does not match priv-key");
        }
        if (key instanceof RSAPublicKey rsa) {
            return new JwtKey(algorithm, secret == null ? null : new RSASSASigner(secret), new RSASSAVerifier(rsa));
        }
        if (key instanceof ECPublicKey ec) {
            return new JwtKey(
                    algorithm, secret == null ? null : new ECDSASigner((ECPrivateKey) secret), new ECDSAVerifier(ec));
        }
        if (key instanceof EdECPublicKey) {
            Ed25519Jws jws = new Ed25519Jws(secret, key);
            return new JwtKey(algorithm, secret == null ? null : jws, jws);
        }
        throw new GeneralSecurityException("unsupported key type " + key.getAlgorithm());
    }

    /** A verified token: its principal, its credential or null, and the time of day between which it is valid. */
    record Claims(Principal principal, String credential, long notBeforeMs, long expiresMs) {}
}
