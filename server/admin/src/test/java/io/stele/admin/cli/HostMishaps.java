package io.stele.admin.cli;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.ExitCode;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostPorts;
import io.stele.admin.host.LocalAdmin;
import io.stele.server.config.ConfigText;
import io.stele.server.inquiry.AdminConnection;
import io.stele.transport.peer.PeerAddress;
import io.stele.transport.peer.PeerDialer;
import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import org.agrona.CloseHelper;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.function.Executable;

/**
 * What can go wrong while an operator changes three serving hosts. After every command, each member that is not off
 * runs with the settings in its file, and admits root and the client's newest certificate. A command that fails has
 * left the settings as they were, unless it has reported that the member serves.
 */
final class HostMishaps implements AutoCloseable {
    /** Each run injects at every so many steps, from an offset that grows with the seed. */
    private static final int STRIDE = 8;

    private static final String ONLY_NEW = "trust only the new CA";

    private final Path path;
    private final int seed;
    private final Random random;
    private final StringBuilder history = new StringBuilder();
    private final List<ServedHost> hosts = new ArrayList<>();
    private ServedHost off;
    private Path client;
    private int number = 100;
    private boolean isInjected;

    HostMishaps(Path path, int seed) {
        this.path = path;
        this.seed = seed;
        random = new Random(new SplittableRandom(seed).nextLong());
        history.append("seed ").append(seed);
    }

    void run() throws Throwable {
        setUp();
        List<Executable> mishaps = new ArrayList<>(List.of(
                this::unusableSettings,
                this::unusableAddress,
                this::failedStart,
                this::memberIsOff,
                this::faultsInConfigure,
                this::unusableCa,
                this::sharedRoot,
                this::faultsInReplacement,
                this::expiredCa));
        Collections.shuffle(mishaps, random);
        for (Executable mishap : mishaps) {
            Collections.shuffle(hosts, random);
            mishap.execute();
        }
    }

    @Override
    public void close() {
        CloseHelper.closeAll(hosts);
    }

    private void setUp() throws IOException {
        for (String name : List.of("m1", "m2", "m3")) {
            List<String> command = new ArrayList<>(
                    hosts.isEmpty()
                            ? List.of("init")
                            : List.of(
                                    "join",
                                    own().stele("token").output().strip().replaceFirst("(?s).* ", "")));
            command.addAll(List.of(
                    "--name=" + name,
                    "--address=127.0.0.1",
                    "--port=" + HostPorts.free(),
                    "--ignore-checks=disk,clock",
                    "--set=listen-metrics-urls=",
                    "--set=key-index-bytes=0",
                    "--set=wal-segment-bytes=8388608"));
            hosts.add(0, new ServedHost(path.resolve(name), history));
            Files.writeString(
                    Files.createDirectory(path.resolve(name + "/host")).resolve("names"), name + ".test\n");
            assertEquals(0, own().stele(command.toArray(String[]::new)).exitCode(), history::toString);
        }
        issue();
    }

    private void unusableSettings() throws Exception {
        Path junk = Files.writeString(path.resolve("junk"), "junk");
        refused(
                "backup-key|junk",
                "configure",
                "--set=backup-dir=" + path.resolve("backup"),
                "--set=backup-key-file=" + junk);
        refused("junk", "init", "--set=" + (random.nextBoolean() ? "client" : "peer") + "-crl-file=" + junk);
        refused("allowed common names", "configure", "--set=client-cert-allowed-cn=alice");
        refused(
                "unknown authority",
                "configure",
                "--set=trusted-ca-file=" + CompanyCa.create(path, null).certFile());
        refused("root could not log in", "configure", "--set=client-cert-auth=false");
        refused("log-format", "configure", "--set=log-format=xml");
    }

    private void unusableAddress() throws IOException {
        refused(
                "would advertise",
                "configure",
                "--timeout=20s",
                "--set=listen-peer-urls=https://127.0.0.1:" + (HostPorts.free() + 1));
        refused(
                "would advertise",
                "configure",
                "--timeout=20s",
                "--set=advertise-client-urls=https://127.0.0.1:" + HostPorts.free());
    }

    /** The operator's edit leaves no trace of the former settings in the file. */
    private void failedStart() throws IOException {
        Files.writeString(
                own().file(),
                ConfigText.read(own().file())
                        .with(Map.of("leader-priority", ServedHost.FATAL_PRIORITY))
                        .text());
        assertEquals(ExitCode.FAILED, checked("configure").exitCode(), history::toString);
        assertEquals(
                ServedHost.FATAL_PRIORITY,
                ConfigText.read(Path.of(own().file() + ".rejected")).value("leader-priority"));
    }

    private void memberIsOff() throws IOException {
        switchOff();
        check();
        refused("no quorum without this member", "configure", "--set=leader-priority=" + number++);
        refused("has not taken the new CA", "replace-ca");
        refused("cut the host off", "replace-ca", "--offline");
        issue();
        switchOn();
    }

    private void faultsInConfigure() throws IOException {
        isInjected = true;
        for (int step = seed % STRIDE; isInjected; step += STRIDE) {
            boolean kills = random.nextBoolean();
            inject(step, kills ? HostMishaps::kill : HostMishaps::fail);
            String value = kills ? ServedHost.FATAL_PRIORITY : Integer.toString(number++);
            if (checked("configure", "--set=leader-priority=" + value).exitCode() == 0) {
                assertEquals(value, own().startedWith().get("leader-priority"), history::toString);
            }
        }
    }

    private void unusableCa() throws Exception {
        for (Extension limit : List.of(
                CompanyCa.excluding(hosts.get(1).host().config().name() + ".test"),
                CompanyCa.onlyFor(KeyPurposeId.id_kp_clientAuth),
                CompanyCa.onlyFor(KeyPurposeId.id_kp_serverAuth))) {
            refused("cannot use the new CA", CompanyCa.create(path, null, limit).replaceCa());
        }
    }

    private void sharedRoot() throws Exception {
        CompanyCa root = CompanyCa.create(path, null);
        replace(CompanyCa.create(path, root).replaceCa());
        assertTrue(
                replace(CompanyCa.create(path, root).replaceCa()).contains("still act as their users"),
                history::toString);
        CompanyCa alone = CompanyCa.create(path, root);
        Files.writeString(
                alone.certFile(), alone.certificate(root, Duration.ofDays(1000), CompanyCa.excluding("other.test")));
        assertTrue(replace(alone.replaceCa()).contains(ONLY_NEW), history::toString);
        refused("cannot have the name other.test", "configure", "--san=other.test");
    }

    private void faultsInReplacement() throws IOException {
        Map<Path, String> before = authorities();
        inject(0, HostMishaps::fail);
        assertEquals(ExitCode.FAILED, checked("replace-ca").exitCode(), history::toString);
        assertEquals(before, authorities(), history::toString);

        inject(0, HostMishaps::kill);
        checked("replace-ca");
        issue();

        succeeds("replace-ca");
        issue();
        inject(
                random.nextInt(2),
                List.<Runnable>of(HostMishaps::kill, HostMishaps::fail, this::switchOff)
                        .get(seed % 3));
        assertNotEquals(0, checked("replace-ca", "--finish").exitCode(), history::toString);
        switchOn();
        Collections.shuffle(hosts, random);
        assertTrue(succeeds("replace-ca", "--finish").contains(ONLY_NEW), history::toString);
    }

    /** It expires while all hosts are off. The operator renews it with its key, or brings another. */
    private void expiredCa() throws Exception {
        CompanyCa old = CompanyCa.create(path, null);
        replace(old.replaceCa());
        close();
        CompanyCa next = random.nextBoolean() ? old : CompanyCa.create(path, null);
        client = next.equals(old) ? client : null;
        Files.delete(own().host().directory().member().keyFile());
        for (ServedHost host : hosts) {
            Files.writeString(host.host().directory().caCertificate(), old.certificate(old, Duration.ofDays(-1)));
            assertEquals(
                    ExitCode.FAILED,
                    host.stele("replace-ca").exitCode(),
                    history::toString); // each would create another
            assertEquals(0, host.stele(next.replaceCa()).exitCode(), history::toString);
        }
        FutureTask<Void> first = new FutureTask<>(() -> {
            own().start();
            return null;
        });
        new Thread(first).start();
        hosts.get(1).start();
        hosts.get(2).start();
        first.get();
        assertTrue(succeeds("replace-ca", "--finish").contains(ONLY_NEW), history::toString);
        issue();
    }

    /** Returns the last output, whose claim it checks with an old certificate that is sent together with its CA. */
    private String replace(String... begin) throws IOException {
        Path old = client;
        Files.writeString(old.resolve("root.crt"), Files.readString(old.resolve("ca.crt")), StandardOpenOption.APPEND);
        succeeds(begin);
        issue();
        String output = succeeds("replace-ca", "--finish");
        Files.copy(client.resolve("ca.crt"), old.resolve("ca.crt"), StandardCopyOption.REPLACE_EXISTING);
        if (output.contains(ONLY_NEW)) {
            hosts.forEach(host -> assertThrows(IOException.class, () -> connect(old, host.host()), history::toString));
        }
        return output;
    }

    private void issue() throws IOException {
        client = path.resolve("client" + number++);
        succeeds("certificate", "root", "--out=" + client);
    }

    /** The command must fail for this cause, without a restart or a change of any CA. */
    private void refused(String cause, String... command) throws IOException {
        own().allowStop(false);
        Map<Path, String> before = authorities();
        ServedHost.Result result = checked(command);
        assertNotEquals(0, result.exitCode(), history::toString);
        own().allowStop(true);
        assertEquals(before, authorities(), history::toString);
        assertTrue(Pattern.compile(cause).matcher(result.output()).find(), history::toString);
    }

    private String succeeds(String... command) throws IOException {
        ServedHost.Result result = checked(command);
        assertEquals(0, result.exitCode(), history::toString);
        return result.output();
    }

    private ServedHost.Result checked(String... command) throws IOException {
        Map<String, String> before = own().startedWith();
        ServedHost.Result result = own().stele(command);
        if (result.exitCode() == ServedHost.KILLED) {
            own().boot();
        }
        if (result.exitCode() != 0 && !result.output().contains("serves at")) {
            assertEquals(before, own().settings(), history::toString);
        }
        check();
        return result;
    }

    private void check() {
        for (ServedHost each : hosts) {
            if (!each.equals(off)) {
                assertEquals(each.settings(), each.startedWith(), history::toString);
                Host host = each.host();
                assertDoesNotThrow(() -> new LocalAdmin(host).addUser("root", List.of("root")), history::toString);
                if (client != null) {
                    assertDoesNotThrow(() -> connect(client, host), history::toString);
                }
            }
        }
    }

    private static void connect(Path files, Host host) throws IOException {
        TlsSettings tls = TlsSettings.builder()
                .certificate(files.resolve("root.crt"), files.resolve("root.key"))
                .trustedCaFile(files.resolve("ca.crt"))
                .build();
        AdminConnection.open(
                        new PeerDialer(TlsContext.forClient(tls)),
                        new PeerAddress("127.0.0.1", host.clientUrl().port(), true),
                        60_000)
                .close();
    }

    private Map<Path, String> authorities() throws IOException {
        Map<Path, String> found = new TreeMap<>();
        for (ServedHost host : hosts) {
            try (DirectoryStream<Path> files =
                    Files.newDirectoryStream(host.file().resolveSibling("host"), "ca*")) {
                for (Path file : files) {
                    found.put(file, Files.readString(file));
                }
            }
        }
        return found;
    }

    /** The host on which the operator works. */
    private ServedHost own() {
        return hosts.get(0);
    }

    private void inject(int step, Runnable fault) {
        isInjected = false;
        own().atStep(step, () -> {
            isInjected = true;
            fault.run();
        });
    }

    private static void kill() {
        throw new ServedHost.Kill();
    }

    private static void fail() {
        throw new UncheckedIOException(new IOException("injected"));
    }

    private void switchOff() {
        off = hosts.get(1);
        off.close();
    }

    private void switchOn() throws IOException {
        if (off != null) {
            off.boot();
            off = null;
            check();
        }
    }
}
