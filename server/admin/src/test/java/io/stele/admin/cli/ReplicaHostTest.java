package io.stele.admin.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.ExitCode;
import io.stele.admin.host.ClusterCa;
import io.stele.admin.host.HostDirectory;
import io.stele.admin.host.HostPorts;
import io.stele.admin.host.LocalAdmin;
import io.stele.machine.record.MemberRecord;
import io.stele.protocol.codec.AuthChange;
import io.stele.server.inquiry.AdminConnection;
import io.stele.transport.tls.CertificateSigner;
import io.stele.transport.tls.Certificates;
import io.stele.transport.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The life of a read replica's host, beside a voter that has a backup and signs JWTs. */
@Tag("slow")
@Tag("long")
class ReplicaHostTest {
    @TempDir
    Path path;

    private final StringBuilder history = new StringBuilder();
    private ServedHost voter;
    private ServedHost replica;

    @BeforeEach
    void setUp() throws IOException {
        voter = new ServedHost(path.resolve("m1"), history);
        replica = new ServedHost(path.resolve("r1"), history);
        CommandRun.of(path, "backup key create ~/backup.key").succeeded();
        setUp(
                voter,
                "init",
                "--name=m1",
                "--set=backup-dir=" + path.resolve("backup"),
                "--set=backup-key-file=" + path.resolve("backup.key"),
                "--set=auth-token=jwt,sign-method=HS256,priv-key="
                        + Files.writeString(path.resolve("jwt"), "secret".repeat(8)));
    }

    @AfterEach
    void tearDown() {
        CloseHelper.closeAll(replica, voter);
    }

    @Test
    void shouldLiveAWholeLifeWithoutTheClustersKeys() throws Exception {
        String output = setUp(replica, "join", token("token", "--replica"), "--name=r1");
        assertFalse(output.contains("differs"), output);
        assertPlainReplica();
        for (String command : List.of("token", "replace m1", "certificate root", "replace-ca", "recover")) {
            ServedHost.Result result = replica.stele(command.split(" ", -1));
            assertEquals(ExitCode.USAGE, result.exitCode(), history::toString);
            assertTrue(result.output().contains("does not have the CA's key"), history::toString);
        }

        output = run(replica, "configure", "--san=r1.test", "--port=" + HostPorts.free(), "--set=max-txn-ops=99");
        assertTrue(output.contains("max-txn-ops differs"), output);
        assertTrue(Certificates.isValidFor(certificate(), "r1.test"));
        assertEquals(List.of(replica.host().peerUrl().toString()), listed().peerUrls());

        replica.close();
        expireCertificate();
        replica.boot();
        certificate().checkValidity();
        run(replica, "configure");

        X509Certificate before = certificate();
        run(voter, "replace-ca");
        assertPlainReplica();
        run(voter, "replace-ca", "--finish");
        assertPlainReplica();
        assertNotEquals(before.getPublicKey(), certificate().getPublicKey());
        assertEquals(
                Pem.certificates(voter.host().directory().caCertificate()),
                Pem.certificates(replica.host().directory().caCertificate()));

        run(replica, "reset");
        assertEquals(1, new LocalAdmin(voter.host()).list().size());
    }

    @Test
    void shouldGiveTheKeysOnlyToAStandbyAndTakeThemBackAtAReplacement() throws IOException {
        setUp(replica, "join", token("token", "--standby"), "--name=r1");
        assertTrue(listed().isReplica());
        assertEquals(secrets(), secretsOfReplica());

        String output = run(replica, "join", token("replace", "r1"), "--set-aside", "--ignore-checks=disk,clock");

        assertTrue(listed().isReplica());
        assertFalse(Files.exists(replica.host().directory().caKey()));
        assertFalse(Files.exists(replica.host().directory().path().resolve("admin.key")));
        assertTrue(output.contains("keeps its own backup-key-file"), output);
    }

    @Test
    void shouldNotReviveTheCertificateOfADeletedUserOnAnyHost() throws IOException {
        setUp(replica, "join", token("token", "--standby"), "--name=r1");
        String out = "--out=" + path.resolve("alice");
        run(voter, "certificate", "alice", out);
        run(replica, "certificate", "alice", out);
        run(voter, "certificate", "bob", out);
        try (AdminConnection member = new LocalAdmin(voter.host()).open()) {
            member.changeAuth(AuthChange.USER_DELETE, "bob", "");
        }

        for (ServedHost host : List.of(voter, replica)) {
            assertTrue(host.stele("certificate", "bob", out).output().contains("was deleted"), history::toString);
        }
        assertFalse(new LocalAdmin(voter.host()).users().contains("bob"));
        run(replica, "certificate", "bob", out, "--force");
    }

    @Test
    void shouldKeepTheLastHostWithTheKeyInTheCluster() throws IOException {
        setUp(replica, "join", token("token", "--replica"), "--name=r1");

        assertTrue(voter.stele("reset").output().contains("no other member has the CA's key"), history::toString);
        assertTrue(Files.exists(voter.host().directory().caKey()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldStayAReplicaWhenItJoinsARestoredCluster(boolean hasData) throws IOException {
        setUp(replica, "join", token("token"), "--replica", "--name=r1");
        CloseHelper.closeAll(replica, voter);
        if (!hasData) {
            Files.move(replica.host().config().dataDirectory(), path.resolve("lost"));
        }

        run(replica, "join", token("restore", "--lost=r1"), "--set-aside", "--ignore-checks=disk,clock");

        assertPlainReplica();
    }

    private void assertPlainReplica() throws IOException {
        assertTrue(listed().isReplica(), history::toString);
        assertEquals(List.of(), secretsOfReplica(), history::toString);
        assertEquals("", replica.host().flag("backup-dir"));
        try (Stream<Path> files = Files.list(replica.host().directory().path())) {
            assertEquals(
                    List.of("member.key"),
                    files.map(file -> file.getFileName().toString())
                            .filter(name -> name.endsWith(".key"))
                            .toList());
        }
    }

    private List<Path> secrets() {
        return List.of(voter.host().directory().caKey(), path.resolve("backup.key"), path.resolve("jwt"));
    }

    /** Those of which the replica's host has a copy, outside its data. */
    private List<Path> secretsOfReplica() throws IOException {
        List<String> contents = new ArrayList<>();
        try (Stream<Path> files = Files.walk(path.resolve("r1"))) {
            for (Path file : files.filter(each -> each.toString().matches(".*(key|key-file)"))
                    .toList()) {
                contents.add(Files.readString(file, ISO_8859_1));
            }
        }
        List<Path> found = new ArrayList<>();
        for (Path secret : secrets()) {
            if (contents.contains(Files.readString(secret, ISO_8859_1))) {
                found.add(secret);
            }
        }
        return found;
    }

    /** As if the host had been off for years. */
    private void expireCertificate() throws Exception {
        HostDirectory issuer = voter.host().directory();
        X509Certificate ca = Pem.certificates(issuer.caCertificate()).get(0);
        X509Certificate present = certificate();
        Instant end = Instant.now().minus(Duration.ofDays(700));
        X509Certificate expired = new CertificateSigner(ca, Pem.privateKey(issuer.caKey()))
                .signKeyless(
                        Certificates.keylessMemberId(present),
                        ClusterCa.MEMBER_NAME,
                        Certificates.hosts(present),
                        present.getPublicKey(),
                        end,
                        end);
        Files.writeString(
                replica.host().directory().member().certFile(),
                Pem.text("CERTIFICATE", expired.getEncoded()) + Pem.text("CERTIFICATE", ca.getEncoded()));
    }

    private X509Certificate certificate() {
        return Pem.certificates(replica.host().directory().member().certFile()).get(0);
    }

    private MemberRecord listed() throws IOException {
        return new LocalAdmin(voter.host())
                .list().stream()
                        .filter(member -> !member.name().equals("m1"))
                        .findAny()
                        .orElseThrow();
    }

    private String token(String... command) {
        return run(voter, command).replaceFirst("(?s).*(stele1_\\S+).*", "$1");
    }

    private String setUp(ServedHost host, String... command) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(List.of(
                "--address=127.0.0.1",
                "--port=" + HostPorts.free(),
                "--ignore-checks=disk,clock",
                "--set=listen-metrics-urls=",
                "--set=key-index-bytes=0",
                "--set=wal-segment-bytes=8388608"));
        return run(host, arguments.toArray(String[]::new));
    }

    private String run(ServedHost host, String... command) {
        ServedHost.Result result = host.stele(command);
        assertEquals(0, result.exitCode(), history::toString);
        return result.output();
    }
}
