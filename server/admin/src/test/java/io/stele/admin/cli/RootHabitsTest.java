package io.stele.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stele.admin.files.OtherUsers;
import io.stele.admin.files.Owner;
import io.stele.admin.files.SystemUser;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostPorts;
import io.stele.admin.setup.Convergence;
import io.stele.harness.Program;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What operators ordinarily do as root still works while the commands use files as the service's user. */
@Tag("slow")
class RootHabitsTest {
    private static final Owner SERVICE = new Owner(54_321, 54_321);
    private static final String CONFIG = " --config-file=~/service/stele.yaml";

    @TempDir
    Path base;

    private Host host;

    @BeforeEach
    void setUp() throws IOException {
        assumeTrue(OtherUsers.areAvailable(), OtherUsers.REQUIREMENT);
        Files.setPosixFilePermissions(base, PosixFilePermissions.fromString(Owner.PUBLIC_DIRECTORY));
        SERVICE.createDirectories(base.resolve("service"), Owner.PUBLIC_DIRECTORY);
        CommandRun.of(
                        base,
                        "init --address=127.0.0.1 --ignore-checks=disk --set=wal-segment-bytes=8388608"
                                + " --set=listen-metrics-urls= --port=" + HostPorts.free() + CONFIG)
                .succeeded();
        host = new ServedHost(base.resolve("service"), new StringBuilder()).host();
    }

    @Test
    void shouldFindDataThatRootHasCopied() throws IOException {
        Path moved = Files.move(host.config().dataDirectory(), base.resolve("moved"));
        new Owner(0, 0).takeAll(moved);
        CommandRun.of(base, "init --data-dir=~/moved" + CONFIG).succeeded();
        assertEquals(SERVICE, Owner.of(moved.resolve("wal.headers")));
    }

    @Test
    void shouldKeepRootsFilesFromTheOwnerOfTheDataDirectory() throws IOException {
        Path own = Files.createDirectory(base.resolve("own"));
        String config = " --config-file=~/stele.yaml";
        CommandRun.of(
                        own,
                        "init --address=127.0.0.1 --ignore-checks=disk --set=wal-segment-bytes=8388608"
                                + " --set=listen-metrics-urls= --port=" + HostPorts.free() + config)
                .succeeded();
        SERVICE.takeAll(own.resolve("data"));
        CommandRun.of(own, "configure" + config).succeeded();
        assertEquals(0, Owner.of(own.resolve("host/ca.key")).uid());

        Path other = Files.writeString(base.resolve("other"), "a file of root");
        Files.deleteIfExists(own.resolve("data/lock"));
        SERVICE.run(() -> Files.createSymbolicLink(own.resolve("data/lock"), other));
        CommandRun reset = CommandRun.of(own, "reset" + config);
        assertEquals("a file of root", Files.readString(other), reset.output());
        assertTrue(reset.output().contains("data/lock is a symbolic link"), reset.output());
    }

    @Test
    void shouldFindTheContextInAPrivateHome() throws IOException {
        SystemUser user = new SystemUser(new Owner(54_322, 54_322), base.resolve("home"));
        Path key = user.home().resolve(".config/stele/host-admin.key");
        Convergence convergence = new Convergence(host, change -> {}, warning -> {});
        SERVICE.run(() -> convergence.userContext(user, true));
        CommandRun.of(base, "replace-ca --offline" + CONFIG).succeeded();
        SERVICE.run(() -> convergence.userContext(user, false));
        assertEquals(-1, Files.mismatch(host.directory().path().resolve("admin.key"), key));

        Path context = Files.writeString(key.resolveSibling("context"), "endpoints: https://other.test:2379\n");
        SERVICE.run(() -> convergence.userContext(user, true));
        assertEquals("endpoints: https://other.test:2379\n", Files.readString(context));
    }

    @Test
    void shouldRefuseAnAuditLogThatOnlyRootCanWrite() throws IOException {
        Owner.CALLER.write(base.resolve("present.log"), "", Owner.PUBLIC);
        for (String name : List.of("present.log", "missing.log")) {
            CommandRun run = CommandRun.of(base, "configure --set=audit-log-file=~/" + name + CONFIG);
            assertTrue(run.output().contains("--audit-log-file: cannot write"), run.output());
        }
        CommandRun.of(base, "configure --set=audit-log-file=~/logs/audit.log" + CONFIG)
                .succeeded();
    }

    @Test
    void shouldNameFilesAndNotTheirDescriptors() throws IOException {
        Path junk = Files.writeString(base.resolve("service/junk"), "junk");
        for (String words :
                List.of("status ~", "restore ~ --data-dir=~.d", "salvage ~ ~.out", "convert --format=etcd ~ ~.out")) {
            String output = CommandRun.of(junk, "snapshot " + words).output();
            assertTrue(output.contains(junk.toString()) && !output.contains("/proc/"), output);
        }
    }

    @Test
    void shouldTakeTheKeyOfACaFromAPipe() throws Exception {
        CompanyCa ca = CompanyCa.create(base, null);
        inNewProcess(
                "env",
                Files.readAllBytes(ca.keyFile()),
                "replace-ca --offline --ca-key=/dev/stdin --ca-cert=" + ca.certFile() + CONFIG);
        assertEquals(-1, Files.mismatch(ca.certFile(), host.directory().caCertificate()));
    }

    @Test
    void shouldUseAnotherUsersVolumeWithoutCapabilities() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/setpriv")), "setpriv drops the capabilities");
        SERVICE.createDirectories(base.resolve("volume"), "rwxrwxrwx");
        inNewProcess("setpriv --bounding-set=-all --inh-caps=-all", new byte[0], "backup key create ~/volume/key");
        assertTrue(Files.exists(base.resolve("volume/key")));
    }

    private void inNewProcess(String launcher, byte[] input, String words) throws Exception {
        Process process = Program.java(Program.SERVER_MAIN)
                .behind(List.of(launcher.split(" ", -1)))
                .builder(List.of(words.replace("~", base.toString()).split(" ", -1)))
                .redirectErrorStream(true)
                .start();
        try (OutputStream in = process.getOutputStream()) {
            in.write(input);
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
    }
}
