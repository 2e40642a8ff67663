package io.stele.node.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.JWSSigner;
import io.stele.harness.Program;
import io.stele.machine.AuthRequests;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.AuthChange;
import io.stele.settings.AuthConfig;
import io.stele.settings.ConfigException;
import io.stele.transport.server.port.Caller;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Key;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** JSON Web Tokens: signing methods, expiry, rotation and bad keys. */
class JwtTest {
    @AutoClose
    private final AuthFixture auth = new AuthFixture();

    @TempDir
    Path directory;

    @Test
    @Tag("slow")
    void shouldSignAndVerifyWithEveryMethodFromThePrivateKeyAlone() throws Exception {
        KeyPair rsa = pair("RSA", 2048);
        for (String method : AuthConfig.Jwt.SIGN_METHODS) {
            KeyPair pair = switch (method) {
                case "ES256" -> pair("EC", 256);
                case "ES384" -> pair("EC", 384);
                case "ES512" -> pair("EC", 521);
                case "EdDSA" -> pair("Ed25519", 255);
                default -> rsa;
            };
            start(method, null, write("PRIVATE", pair.getPrivate()));
            String token = auth.rootToken();
            assertEquals("root", auth.userOf(token), method);
            String[] parts = token.split("\\.", -1);
            assertNull(
                    auth.userOf(parts[0] + "." + base64("{\"username\":\"root\",\"revision\":9}") + "." + parts[2]),
                    method);
        }
    }

    @Test
    void shouldSignAsTheJdkWithEd25519AndRefuseOtherCurves() throws Exception {
        KeyPair pair = pair("Ed25519", 255);
        start("EdDSA", null, write("PRIVATE", pair.getPrivate()));
        String token = auth.rootToken();
        String signed = token.substring(0, token.lastIndexOf('.'));
        Signature jdk = Signature.getInstance("Ed25519");
        jdk.initSign(pair.getPrivate());
        jdk.update(signed.getBytes(UTF_8));
        assertEquals(signed + "." + Base64.getUrlEncoder().withoutPadding().encodeToString(jdk.sign()), token);
        Path publicKey = write("PUBLIC", pair.getPublic());
        start("EdDSA", publicKey, null);
        assertEquals("root", auth.userOf(token));

        for (KeyPair other : List.of(pair("Ed25519", 255), pair("Ed448", 448))) {
            Path privateKey = write("PRIVATE", other.getPrivate());
            assertThrows(ConfigException.class, () -> start("EdDSA", publicKey, privateKey));
        }
    }

    /** Nimbus has a descriptor, so an application that embeds a server may have it on the module path. */
    @Test
    @Tag("slow")
    void shouldSignWithEd25519WhenNimbusIsAModule() throws Exception {
        URL jar = JWSSigner.class.getProtectionDomain().getCodeSource().getLocation();
        Path key = write("PRIVATE", pair("Ed25519", 255).getPrivate());

        Program.Result result = Program.java(
                        LoadKey.class.getName(),
                        "--module-path=" + Path.of(jar.toURI()),
                        "--add-modules=ALL-MODULE-PATH")
                .run(key.toString());

        assertEquals(0, result.exitCode(), result.output());
    }

    /** Loading a key signs and verifies a token. */
    static final class LoadKey {
        private LoadKey() {}

        public static void main(String[] arguments) {
            assertTrue(JWSSigner.class.getModule().isNamed());
            var config = new AuthConfig.Jwt("EdDSA", null, Path.of(arguments[0]), TimeUnit.MINUTES.toNanos(1));
            assertTrue(JwtKey.load(config).canSign());
        }
    }

    @Test
    void shouldAcceptOnlyTheConfiguredMethod() throws Exception {
        KeyPair pair = pair("EC", 256);
        Path publicKey = write("PUBLIC", pair.getPublic());
        start("HS256", null, publicKey);
        String confused = auth.rootToken();
        start("ES256", publicKey, write("PRIVATE", pair.getPrivate()));
        String token = auth.rootToken();
        start("ES256", publicKey, null);
        assertEquals("root", auth.userOf(token));
        assertEquals(ApiError.JWT_VERIFY_ONLY, auth.login("host", "root", "secret"));
        String claims = token.substring(token.indexOf('.'), token.lastIndexOf('.') + 1);
        for (String wrong : List.of(
                confused,
                token + "!!",
                " " + token,
                base64("{\"alg\":\"none\"}") + claims,
                base64("null") + claims + "AA",
                base64("{\"a\":" + "[".repeat(5000)) + claims + "AA",
                ".".repeat(8000),
                token.substring(0, token.lastIndexOf('.') + 1) + "A".repeat(86))) {
            assertNull(auth.userOf(wrong), wrong);
        }
        auth.pass(60);
        assertNull(auth.userOf(token), "expired");
    }

    @Test
    void shouldRotateTheKeyAndKeepItOverABadFile() throws Exception {
        Path file = write("PRIVATE", pair("EC", 256).getPrivate());
        JwtKey first = JwtKey.load(start("ES256", null, file));
        String longLived = first.sign("root", 3, null, 1_000_000);
        Files.writeString(file, "half a key");
        auth.pass(1);
        assertNotNull(first.verify(auth.rootToken()));
        write("PRIVATE", pair("EC", 256).getPrivate());
        auth.pass(1);
        assertNull(first.verify(auth.rootToken()));
        assertEquals("root", auth.userOf(auth.token));
        assertEquals("root", auth.userOf(longLived));
        auth.pass(60);
        assertNull(auth.userOf(longLived));
    }

    /** The second cluster is the first one as a restore has set it back. */
    @Test
    void shouldNotTakeATokenFromBeforeARestoreForALaterUserOfItsName() throws Exception {
        AuthConfig.Jwt jwt =
                start("ES256", null, write("PRIVATE", pair("EC", 256).getPrivate()));
        auth.state.admin(AuthRequests.password(AuthChange.USER_ADD, "app", "first"));
        assertNull(auth.login("host", "app", "first"));
        long issuedAt = auth.machine().auth().revision();
        assertEquals(issuedAt, revisionOf(auth, auth.token));

        try (AuthFixture restored = new AuthFixture()) {
            restored.start(AuthConfig.DEFAULT.withJwt(jwt));
            assertEquals(0, revisionOf(restored, auth.token));
            restored.state.admin(AuthRequests.password(AuthChange.USER_ADD, "app", "second"));
            assertEquals(issuedAt, restored.machine().auth().revision());
            assertEquals(0, revisionOf(restored, auth.token));
            assertNull(restored.login("host", "app", "second"));
            assertEquals(issuedAt, revisionOf(restored, restored.token));
        }
    }

    private static long revisionOf(AuthFixture cluster, String token) {
        assertEquals("app", cluster.userOf(token));
        return cluster.authenticator
                .identify(Caller.ANONYMOUS.withToken(token), cluster.nowNs)
                .authRevision();
    }

    @Test
    @Tag("slow")
    void shouldNameTheProblemWithAKey() throws Exception {
        Path key = write("PRIVATE", pair("EC", 256).getPrivate());
        assertRefused("does not match", "ES256", write("PUBLIC", pair("EC", 256).getPublic()), key);
        assertRefused("does not fit", "ES384", null, key);
        assertRefused("does not fit", "RS256", null, key);
        assertRefused("no such file", "ES256", null, directory.resolve("missing"));
        assertRefused("must hold", "HS256", null, Files.createFile(directory.resolve("empty")));
        assertRefused("sign-method must be", "none", null, key);
    }

    private void assertRefused(String cause, String method, Path publicKey, Path privateKey) {
        String message = assertThrows(ConfigException.class, () -> start(method, publicKey, privateKey))
                .getMessage();
        assertTrue(message.contains(cause), message);
    }

    private AuthConfig.Jwt start(String method, Path publicKey, Path privateKey) {
        AuthConfig.Jwt jwt = new AuthConfig.Jwt(method, publicKey, privateKey, TimeUnit.MINUTES.toNanos(1));
        auth.start(AuthConfig.DEFAULT.withJwt(jwt));
        return jwt;
    }

    private Path write(String kind, Key key) throws IOException {
        String body = Base64.getMimeEncoder().encodeToString(key.getEncoded());
        return Files.writeString(
                directory.resolve(kind),
                "-----BEGIN " + kind + " KEY-----\n" + body + "\n-----END " + kind + " KEY-----\n");
    }

    private static KeyPair pair(String algorithm, int bits) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        return generator.generateKeyPair();
    }

    private static String base64(String json) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(json.getBytes(UTF_8));
    }
}
