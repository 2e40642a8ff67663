package io.stele.server.cli;

import io.stele.server.Server;
import io.stele.server.config.LaunchSettings;
import io.stele.server.directory.SetAside;
import io.stele.server.directory.WalDirectory;
import io.stele.server.host.ClusterCa;
import io.stele.server.host.Host;
import io.stele.server.host.HostAddress;
import io.stele.server.host.HostDirectory;
import io.stele.server.host.LocalAdmin;
import io.stele.server.host.Preflight;
import io.stele.server.platform.NativeLibraries;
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
import picocli.CommandLine.Model.OptionSpec;

/** {@code stele init}. The bootstrap happens in this process, so the service needs no setting that could repeat it. */
@Command(
        name = "init",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Set up this host as the first member of a new cluster, with mutual TLS and"
                + " authentication, and print the commands that add the others.")
final class InitCommand implements Callable<Integer> {
    private static final int USUAL_MEMBER_COUNT = 3;

    @Mixin
    private HostSetup setup;

    @Mixin
    private UnitOptions unit;

    @Mixin
    private HostFile file;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Host planned = setup.plan(file, file.find(), HostAddress::find);
        if (planned.directory().isSetUp()) {
            checkRepeatable(file.read());
            file.print("This host is already set up, and stays as " + file.path() + " describes it.");
        } else {
            create(planned);
        }
        Host host = file.read();
        HostSetup.writeContexts(file, host);
        unit.start(file, host);
        file.printJoinCommands(host, USUAL_MEMBER_COUNT - host.members().size());
        return 0;
    }

    private static void checkRepeatable(Host host) throws IOException {
        if (!host.hasData() || !host.directory().setUpBy().equals(HostDirectory.SET_UP_BY_INIT)) {
            throw new IllegalStateException(
                    "this host already belongs to a cluster; if it has lost its data, start the service"
                            + " to copy it from the others, or run 'stele restore'; to give the cluster up, stop"
                            + " the service and delete " + host.directory().path() + " and "
                            + host.config().dataDirectory());
        }
    }

    private void create(Host planned) throws IOException {
        if (planned.hasData() && !planned.directory().setUpBy().equals(HostDirectory.SET_UP_BY_INIT)) {
            throw new IllegalStateException(planned.config().dataDirectory()
                    + " holds a member's data; move it away, or choose another --data-dir");
        }
        Preflight preflight = setup.preflight(planned);
        preflight.checkHost();
        preflight.conclude();
        Closeable lock = setup.lock(planned);
        try (lock) {
            planned.directory().beginSetUp(HostDirectory.SET_UP_BY_INIT);
            if (!planned.hasData()) {
                ClusterCa.create(planned.directory(), Instant.now());
            }
            Host host = setup.write();
            Path data = host.config().dataDirectory();
            Path wal = host.config().optional().walDirectory();
            if (!host.hasData() || (wal != null && !Files.exists(data.resolve("separate-wal")))) {
                SetAside.restore(data, wal, staging -> bootstrap(host, staging));
                WalDirectory.moveTo(wal == null ? data : wal, data);
            }
            setup.complete(host, unit.of(file), List.of(host.self()));
        }
    }

    /** Runs the member until authentication is on, without the settings that would leave files of root elsewhere. */
    private Path bootstrap(Host host, Path staging) {
        List<String> flags = new ArrayList<>(List.of("--data-dir=" + staging));
        for (OptionSpec option : file.server().getCommandSpec().options()) {
            Object value = option.getValue();
            if (value != null
                    && option.longestName()
                            .matches("--(name|(listen|advertise)-client-urls|initial-advertise-peer-urls"
                                    + "|(peer-)?(cert-file|key-file|trusted-ca-file|client-cert-auth)|feature-level-max"
                                    + "|wal-segment-.*)")) {
                flags.add(option.longestName() + "=" + value);
            }
        }
        LogSetup.level("error");
        NativeLibraries.chooseDirectory(staging);
        Server server = Main.launch(HostFile.hostOf(HostFile.parse(flags)).config(), new LaunchSettings());
        try (server) {
            new LocalAdmin(host).enableAuthentication();
            return staging;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot enable authentication: " + e.getMessage(), e);
        }
    }
}
