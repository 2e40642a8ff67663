package io.stele.admin.cli;

import io.stele.admin.ca.OwnCaOptions;
import io.stele.admin.host.ClusterCa;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostAddress;
import io.stele.admin.host.HostDirectory;
import io.stele.admin.host.LocalAdmin;
import io.stele.admin.setup.Adoption;
import io.stele.admin.setup.Preflight;
import io.stele.admin.setup.TrialHandshakes;
import io.stele.node.platform.NativeLibraries;
import io.stele.server.Server;
import io.stele.server.config.LaunchSettings;
import io.stele.server.directory.SetAside;
import io.stele.server.directory.WalDirectory;
import io.stele.server.logging.LogSetup;
import io.stele.settings.ConfigException;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code stele init}. The bootstrap happens in this process, so the service needs no setting that could repeat it. */
@Command(
        name = "init",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Set up this host as the first member of a new cluster, with mutual TLS and"
                + " authentication, and print the commands that add the others. Adopts a member that was"
                + " installed by hand. On a host that is set up, it applies its flags.")
final class InitCommand implements Callable<Integer> {
    private static final int USUAL_MEMBER_COUNT = 3;

    @Mixin
    private HostSetup setup;

    @Mixin
    private OwnCaOptions ca;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Host present = setup.open();
        Host host;
        if (present != null && present.hasData() && needsAdoption(present)) {
            host = adopt(present);
        } else if (present != null && present.isSetUp()) {
            checkRepeatable(present);
            setup.file().print("This host is already set up.");
            host = setup.reconfigure(null);
        } else {
            host = create(setup.planNewMember(HostAddress::find));
            setup.service().start(host);
        }
        setup.conclude(host);
        if (host.hasCa()) {
            setup.file()
                    .printJoinCommands(host, USUAL_MEMBER_COUNT - host.members().size());
        }
        return 0;
    }

    private boolean needsAdoption(Host host) {
        return host.directory() == null || (ca.key() != null && !host.usesHostCa());
    }

    private void checkRepeatable(Host host) throws IOException {
        if (!setup.planSameMember().hasData()) {
            throw new IllegalStateException(
                    "this host already belongs to a cluster; if it has lost its data, start the service"
                            + " to copy it from the others, or run 'stele restore'; to give the cluster up, run"
                            + " 'stele reset'");
        }
        if (ca.differsFrom(host.directory())) {
            throw new ConfigException("--ca-key: the cluster has another CA; change it with 'stele replace-ca'");
        }
    }

    private Host adopt(Host present) throws IOException {
        Adoption adoption = new Adoption(present, setup.file().directoryOf(present), ca.key(), setup.settings());
        Host host = setup.reconfigure(adoption);
        setup.file()
                .print("Adopted member " + host.config().name()
                        + (host.hasCa() ? "." : "; you go on issuing its certificates."));
        return host;
    }

    private Host create(Host planned) throws IOException {
        ClusterCa.Authority own = ca.read();
        if (planned.hasData() && !planned.directory().setUpBy().equals(HostDirectory.SET_UP_BY_INIT)) {
            throw new IllegalStateException(planned.config().dataDirectory()
                    + " holds a member's data; move it away, or choose another --data-dir");
        }
        Preflight preflight = setup.preflight(planned);
        preflight.checkHost();
        preflight.conclude();
        if (own != null) {
            TrialHandshakes.tryOut(planned, copy -> ClusterCa.install(copy.directory(), own));
        }
        Closeable lock = setup.file().lock(planned);
        try (lock) {
            setup.keepPreviousFile();
            planned.directory().beginSetUp(HostDirectory.SET_UP_BY_INIT);
            if (!planned.hasData()) {
                ClusterCa.install(planned.directory(), own == null ? ClusterCa.Authority.create(Instant.now()) : own);
            }
            Host host = setup.converge();
            Path data = host.config().dataDirectory();
            Path wal = host.config().walDirectory();
            if (!host.hasData() || (wal != null && !Files.exists(data.resolve("separate-wal")))) {
                SetAside.restore(data, wal, staging -> bootstrap(host, staging));
                WalDirectory.moveTo(wal == null ? data : wal, data);
            }
            return setup.finish(host, List.of(host.self()));
        }
    }

    /** Runs the member until authentication is on, without the settings that would leave files elsewhere. */
    private static Path bootstrap(Host host, Path staging) {
        List<String> flags = new ArrayList<>(List.of("--data-dir=" + staging));
        host.flags().forEach((flag, value) -> {
            if (flag.matches("name|(listen|advertise)-client-urls|initial-advertise-peer-urls"
                    + "|(peer-)?(cert-file|key-file|trusted-ca-file|client-cert-auth)|feature-level-max"
                    + "|wal-segment-.*")) {
                flags.add("--" + flag + "=" + value);
            }
        });
        LogSetup.level("error");
        NativeLibraries.chooseDirectory(staging);
        Server server = Main.launch(HostFile.hostOf(HostFile.parse(flags, null)).config(), new LaunchSettings());
        try (server) {
            new LocalAdmin(host).enableAuthentication();
            return staging;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot enable authentication: " + e.getMessage(), e);
        }
    }
}
