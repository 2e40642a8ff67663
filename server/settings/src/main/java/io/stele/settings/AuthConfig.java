package io.stele.settings;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * How a member issues tokens and where it writes its audit log.
 *
 * @param jwt null for simple tokens
 * @param tokenTtlNs how long an unused simple token stays valid
 * @param auditLog null for none
 * @param auditLogBytesMax length at which the audit log is rotated
 * @param userLimits the file with the limits per user; null for none
 */
public record AuthConfig(Jwt jwt, long tokenTtlNs, Path auditLog, long auditLogBytesMax, Path userLimits) {
    public static final AuthConfig DEFAULT = new AuthConfig(null, TimeUnit.MINUTES.toNanos(5), null, 100L << 20, null);

    public AuthConfig withJwt(Jwt value) {
        return new AuthConfig(value, tokenTtlNs, auditLog, auditLogBytesMax, userLimits);
    }

    public AuthConfig withTokenTtlNs(long value) {
        return new AuthConfig(jwt, value, auditLog, auditLogBytesMax, userLimits);
    }

    public AuthConfig withAuditLog(Path value) {
        return new AuthConfig(jwt, tokenTtlNs, value, auditLogBytesMax, userLimits);
    }

    /**
     * The options of {@code --auth-token jwt}.
     *
     * @param publicKey null to derive it from the private key
     * @param privateKey the secret for HS methods; null if the member only verifies tokens
     */
    public record Jwt(String signMethod, Path publicKey, Path privateKey, long ttlNs) {
        public static final List<String> SIGN_METHODS = List.of(
                "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA", "HS256",
                "HS384", "HS512");

        public Jwt {
            if (!SIGN_METHODS.contains(signMethod)) {
                throw new ConfigException("--auth-token: sign-method must be one of " + String.join(", ", SIGN_METHODS)
                        + ", got '" + signMethod + "'");
            }
            if (privateKey == null && signMethod.startsWith("HS")) {
                throw new ConfigException("--auth-token: " + signMethod + " needs priv-key, a file with the secret");
            }
            if (privateKey == null && publicKey == null) {
                throw new ConfigException("--auth-token: jwt needs priv-key, or pub-key to verify tokens only");
            }
            if (ttlNs <= 0) {
                throw new ConfigException("--auth-token: ttl must be a positive duration such as 5m");
            }
        }
    }
}
