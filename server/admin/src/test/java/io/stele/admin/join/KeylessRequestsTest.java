package io.stele.admin.join;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.host.ClusterCa;
import io.stele.admin.host.Fields;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostDirectory;
import io.stele.admin.host.JoinRefusedException;
import io.stele.admin.host.KeylessClient;
import io.stele.machine.record.MemberRecord;
import io.stele.server.config.ServerOptions;
import io.stele.transport.tls.CertificateSigner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** What needs no running member. {@code ReplicaHostTest} has the rest. */
class KeylessRequestsTest {
    private static final Duration VALIDITY = Duration.ofDays(1);

    @TempDir
    Path path;

    private final KeyPair keys = CertificateSigner.newKeys();
    private Host voter;

    @BeforeEach
    void setUp() throws IOException {
        voter = host("voter");
    }

    @Test
    void shouldRefuseARequestThatNoReplicaOfTheClusterHasSigned() throws Exception {
        assertRefused("not signed with", certificate(voter, keys), CertificateSigner.newKeys());
        assertRefused("no replica's", certificate(host("foreign"), keys), keys);
        assertRefused("no replica's", Files.readString(voter.directory().caCertificate()), keys);
        assertRefused("no usable certificate", "junk", keys);
    }

    @Test
    void shouldTellAHostOfAnOlderReleaseToUpgradeBeforeItJoins() {
        Fields request = new Fields()
                .with("request", "plan")
                .with("name", "m2")
                .with("replica", false)
                .with("peer-url", "https://m2:2380");
        String refusal = assertThrows(JoinRefusedException.class, () -> new JoinRequests(voter).answer(request, false))
                .getMessage();
        assertTrue(refusal.contains("before 0.10.0; install release"), refusal);
    }

    @Test
    void shouldGiveAReplicaNoNameOfAnotherMember() throws IOException {
        List<MemberRecord> others = List.of(
                new MemberRecord(1, "m1", List.of("https://m1.site.test:2380"), List.of()),
                new MemberRecord(2, "m2", List.of("https://10.0.0.2:2380"), List.of()));
        KeylessRequests requests = new KeylessRequests(voter);
        for (String name : List.of("M1.site.test.", "*.site.test", "10.0.0.2")) {
            Fields request = new Fields().with("names", "r1.site.test," + name);
            assertThrows(JoinRefusedException.class, () -> requests.checkNames(request, List.of(), others), name);
        }
        requests.checkNames(new Fields().with("names", "r1.site.test,10.0.0.2"), List.of("10.0.0.2"), others);
    }

    @Test
    void shouldCompleteARenewalThatWasInterruptedBeforeOrAfterTheCertificate() throws IOException {
        Host replica = host("replica");
        HostDirectory directory = replica.directory();
        String trusted = Files.readString(voter.directory().caCertificate());
        KeylessClient.install(directory, trusted, certificate(voter, keys), keys, change -> {});
        assertTrue(Files.exists(directory.path().resolve("before-reset-1/ca.key")), "the key of another CA is kept");
        for (boolean hasCertificate : List.of(false, true)) {
            KeyPair next = CertificateSigner.newKeys();
            Files.writeString(directory.nextMemberKey(), ClusterCa.pem(next.getPrivate()));
            if (hasCertificate) {
                Files.writeString(directory.member().certFile(), certificate(voter, next));
            }

            assertFalse(new KeylessClient(replica).renewIfDue(List.of(), false));

            assertNotNull(ClusterCa.usable(directory.member()));
            assertEquals(
                    ClusterCa.pem((hasCertificate ? next : keys).getPrivate()),
                    Files.readString(directory.member().keyFile()));
        }
    }

    private void assertRefused(String reason, String certificate, KeyPair signer) throws GeneralSecurityException {
        String body = "action=leave";
        Signature signature = Signature.getInstance(KeylessClient.SIGNATURE_ALGORITHM);
        signature.initSign(signer.getPrivate());
        signature.update(body.getBytes(UTF_8));
        Fields request = new Fields()
                .with("body", body)
                .with("certificate", certificate)
                .with("signature", Base64.getEncoder().encodeToString(signature.sign()));
        String message = assertThrows(IOException.class, () -> new KeylessRequests(voter).answer(request))
                .getMessage();
        assertTrue(message.contains(reason), message);
    }

    private static String certificate(Host issuer, KeyPair keys) {
        return ClusterCa.load(issuer.directory()).issueKeyless(7, List.of(), keys.getPublic(), VALIDITY);
    }

    private Host host(String name) throws IOException {
        HostDirectory directory = new HostDirectory(Files.createDirectory(path.resolve(name)));
        ClusterCa.install(directory, ClusterCa.Authority.create(Instant.now()));
        return new Host(CommandLine.populateCommand(new ServerOptions()).fromFlags(), directory, VALIDITY, Map.of());
    }
}
