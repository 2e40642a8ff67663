package io.stele.admin.ca;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.files.Owner;
import io.stele.admin.host.ClusterCa;
import io.stele.admin.host.Fields;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostDirectory;
import io.stele.admin.host.HostPorts;
import io.stele.admin.host.JoinConnection;
import io.stele.admin.host.JoinRefusedException;
import io.stele.admin.host.KeylessClient;
import io.stele.admin.join.JoinListener;
import io.stele.admin.setup.Convergence;
import io.stele.harness.Tier;
import io.stele.server.config.ServerOptions;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import io.stele.transport.tls.CertificateSigner;
import io.stele.transport.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

class CaReplacementTest {
    /** Hosts without members. {@code HostSeedsTest} has real ones. */
    private interface Link extends CaReplacement.Cluster {
        @Override
        default Logins logIn(ClusterCa ca, String chain) {
            return new Logins(List.of(), List.of(), List.of());
        }

        @Override
        default void requireService() {}
    }

    @TempDir
    Path path;

    private final Map<String, Host> hosts = new TreeMap<>();

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldKeepAllHostsTrustingEachOtherWhereverItIsInterrupted(int seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        ClusterCa.Authority old = ClusterCa.Authority.create(Instant.now());
        for (String name : List.of("m0", "m1", "m2")) {
            hosts.put(name, host(name, old));
        }
        int[] failuresLeft = {4};
        Link link = (member, request) -> {
            boolean fails = random.nextInt(4) == 0 && failuresLeft[0]-- > 0;
            Fields reply = !fails || random.nextBoolean()
                    ? CaStep.take(hosts.get(member.name()), request, change -> {})
                    : null;
            assertMutualTrust();
            if (fails) {
                throw new IOException("injected");
            }
            return reply;
        };

        for (boolean isDone = false; !isDone; ) {
            Host host = hosts.get("m" + random.nextInt(hosts.size()));
            List<InitialMember> others = hosts.values().stream()
                    .filter(other -> !other.equals(host))
                    .map(Host::self)
                    .toList();
            CaReplacement replacement = new CaReplacement(host, others, link, change -> {});
            try {
                if (replacement.isUnderWay()) {
                    replacement.finish();
                    isDone = true;
                } else {
                    replacement.begin(null);
                }
            } catch (IOException e) {
                assertTrue(e.getMessage().contains("injected"), e::toString);
            }
        }

        assertMutualTrust();
        for (Host host : hosts.values()) {
            assertEquals(1, Pem.certificates(host.directory().caCertificate()).size());
            assertNotEquals(
                    old.key(), ClusterCa.load(host.directory()).authority().key());
            assertFalse(Files.exists(host.directory().nextCaKey()));
            assertFalse(Files.exists(host.directory().previousCaKey()));
        }
    }

    @ParameterizedTest
    @Tag("slow")
    @EnumSource(names = {"TRY", "TRUST", "SWITCH"})
    void shouldGoBackOnAllHostsIfTheReplyToAStepIsLost(CaStep lost) throws IOException {
        ClusterCa.Authority old = ClusterCa.Authority.create(Instant.now());
        Host own = host("m0", old);
        Host other = host("m1", old);
        Link link = (member, request) -> {
            Fields reply = CaStep.take(other, request, change -> {});
            if (request.text("step").equals(lost.name())) {
                throw new IOException("injected");
            }
            return reply;
        };
        CaReplacement replacement = new CaReplacement(own, List.of(other.self()), link, change -> {});

        if (lost == CaStep.SWITCH) {
            replacement.begin(null);
            assertThrows(IOException.class, replacement::finish);
        } else {
            assertThrows(IOException.class, () -> replacement.begin(null));
        }

        for (HostDirectory each : List.of(own.directory(), other.directory())) {
            assertEquals(old, ClusterCa.load(each).authority());
            assertTrue(Files.readString(each.member().certFile()).endsWith(old.certificates()));
            assertEquals(
                    lost == CaStep.SWITCH ? 2 : 1,
                    Pem.certificates(each.caCertificate()).size());
        }
    }

    @Test
    void shouldNotGoBackToACaThatAnotherHostMayHaveRetired() throws IOException {
        Host host = host("m0", ClusterCa.Authority.create(Instant.now()));
        ClusterCa.Authority second = ClusterCa.Authority.create(Instant.now());
        ClusterCa.Authority third = ClusterCa.Authority.create(Instant.now());
        for (ClusterCa.Authority next : List.of(second, third)) {
            CaStep.take(host, CaStep.TRUST.request(next), change -> {});
            CaStep.take(host, CaStep.SWITCH.request(next), change -> {});
        }

        CaStep.take(host, CaStep.SWITCH_BACK.request(third), change -> {});

        assertEquals(second, ClusterCa.load(host.directory()).authority());
    }

    @Test
    void shouldNotTakeSilenceForARefusalOfTheOldCa() throws IOException {
        Link link = new Link() {
            @Override
            public Fields send(InitialMember member, Fields request) {
                return new Fields();
            }

            @Override
            public Logins logIn(ClusterCa ca, String chain) {
                return new Logins(List.of(), List.of(), List.of("m1"));
            }
        };
        CaReplacement replacement =
                new CaReplacement(host("m0", ClusterCa.Authority.create(Instant.now())), List.of(), link, change -> {});
        replacement.begin(null);
        assertTrue(replacement.finish().toString().contains("could not be tried on m1"));
    }

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Tier.count(1, 3));
    }

    @Test
    void shouldTakeAStepOnlyFromAMemberThatHasTheKey() throws IOException {
        Host host = host("m0", ClusterCa.Authority.create(Instant.now()));
        HostDirectory client =
                host("client", ClusterCa.load(host.directory()).authority()).directory();
        ClusterCa.load(client).issueClient(client.member(), Owner.CALLER, ClusterCa.ROOT, Duration.ofDays(1));
        ClusterCa.Authority next = ClusterCa.Authority.create(Instant.now());
        Fields request = CaStep.TRUST.request(next);
        ListenUrl url = Host.joinUrl(host.peerUrl());
        JoinListener listener = new JoinListener(host);
        try (listener) {
            assertThrows(
                    JoinRefusedException.class,
                    () -> call(JoinConnection.open(url, ClusterCa.load(client).pin()), request));
            assertThrows(IOException.class, () -> call(JoinConnection.openAsMember(url, client), request));
            makeKeyless(client, ClusterCa.load(host.directory()));
            assertThrows(JoinRefusedException.class, () -> call(JoinConnection.openAsMember(url, client), request));
            assertFalse(Files.exists(host.directory().nextCaKey()));

            call(JoinConnection.openAsMember(url, host.directory()), request);
        }
        assertEquals(next, ClusterCa.loadNewest(host.directory()).authority());
    }

    @Test
    void shouldWaitForTheOperatorsOwnBundle() throws IOException {
        ClusterCa.Authority old = ClusterCa.Authority.create(Instant.now());
        ClusterCa.Authority next = ClusterCa.Authority.create(Instant.now());
        Path bundle = Files.writeString(path.resolve("own.crt"), old.certificates());
        Host usual = host("m0", old);
        Host host = new Host(
                usual.config(),
                usual.directory(),
                usual.certificateValidity(),
                Map.of("trusted-ca-file", bundle.toString()));
        CaReplacement replacement =
                new CaReplacement(host, List.of(), (Link) (member, request) -> new Fields(), change -> {});

        assertThrows(JoinRefusedException.class, () -> replacement.begin(next));
        assertThrows(JoinRefusedException.class, replacement::finish);
        assertEquals(old, ClusterCa.load(host.directory()).authority());

        Files.writeString(bundle, old.certificates() + next.certificates());
        assertThrows(JoinRefusedException.class, replacement::finish);
        assertEquals(next, ClusterCa.load(host.directory()).authority());

        Files.writeString(bundle, next.certificates());
        replacement.finish();
        assertFalse(replacement.isUnderWay());
    }

    @Test
    void shouldTakeNoKeyOnAKeylessHost() throws IOException {
        Host host = host("r0", ClusterCa.Authority.create(Instant.now()));
        makeKeyless(host.directory(), ClusterCa.load(host.directory()));
        Fields request = CaStep.TRUST.request(ClusterCa.Authority.create(Instant.now()));

        assertThrows(JoinRefusedException.class, () -> CaStep.take(host, request, change -> {}));

        assertFalse(Files.exists(host.directory().nextCaKey()));
        assertEquals(1, Pem.certificates(host.directory().caCertificate()).size());
    }

    private static void makeKeyless(HostDirectory directory, ClusterCa ca) throws IOException {
        KeyPair keys = CertificateSigner.newKeys();
        String certificate = ca.issueKeyless(7, List.of("127.0.0.1"), keys.getPublic(), Duration.ofDays(365));
        KeylessClient.install(directory, ca.authority().certificates(), certificate, keys, change -> {});
    }

    private static void call(JoinConnection connection, Fields request) throws IOException {
        try (connection) {
            connection.call(request);
        }
    }

    private void assertMutualTrust() {
        for (Host host : hosts.values()) {
            X509Certificate issuer =
                    Pem.certificates(host.directory().member().certFile()).get(1);
            hosts.values()
                    .forEach(other -> assertTrue(
                            Pem.certificates(other.directory().caCertificate()).contains(issuer),
                            other + " refuses " + host));
        }
    }

    private Host host(String name, ClusterCa.Authority authority) throws IOException {
        HostDirectory directory = new HostDirectory(Files.createDirectory(path.resolve(name)));
        ServerOptions options = CommandLine.populateCommand(
                new ServerOptions(), "--name=" + name, "--listen-peer-urls=http://127.0.0.1:" + (HostPorts.free() + 1));
        Host host = new Host(options.fromFlags(), directory, Duration.ofDays(365), Map.of());
        ClusterCa.install(directory, authority);
        new Convergence(host, change -> {}, warning -> {}).certificates(true);
        return host;
    }
}
