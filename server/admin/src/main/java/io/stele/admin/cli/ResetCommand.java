package io.stele.admin.cli;

import io.stele.admin.files.Owner;
import io.stele.admin.host.Departure;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostSettings;
import io.stele.admin.systemd.SystemdUnit;
import io.stele.server.config.ConfigText;
import io.stele.server.directory.SetAside;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code stele reset}. */
@Command(
        name = "reset",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Take this host's member out of its cluster, disable its service, and keep its data in a"
                + " subdirectory. The settings stay for the next 'stele init' or 'stele join'.")
final class ResetCommand implements Callable<Integer> {
    private static final long EXIT_WAIT_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long POLL_MS = 200;

    @Option(names = "--force", description = "Do not contact the cluster, which then still lists the member.")
    private boolean isForced;

    @Mixin
    private UnitOptions unit;

    @Mixin
    private HostFile file;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Host host = file.find();
        if ((host == null || (host.directory() == null && !host.hasData()))
                && file.directoryOf(host).isSetUp()) {
            throw new IllegalStateException("this host belongs to a cluster, but " + file.path() + " has lost its"
                    + " settings; put them back, or run 'stele configure --no-start', and then this command again");
        }
        if (host != null && (host.directory() != null || host.hasData())) {
            Closeable lock = file.lock(host);
            try (lock) {
                reset(host);
            }
        }
        file.printIfUnchanged();
        return 0;
    }

    private void reset(Host host) throws IOException, InterruptedException {
        boolean hasLeft = !isForced && (host.isSetUp() || host.directory() == null) && Departure.leave(file.converge());
        if (hasLeft) {
            file.onChange("removed member " + host.config().name() + " from the cluster");
        }
        unit.of(file).disable();
        // Without systemd, a removed member stops by itself.
        for (long startNs = System.nanoTime(); host.isRunning(); Thread.sleep(POLL_MS)) {
            if (!hasLeft || System.nanoTime() - startNs > EXIT_WAIT_NS) {
                throw new IllegalStateException("the member is still running; stop it, and run the command again");
            }
        }
        ConfigText settings = HostSettings.read(file.path()).with(Map.of("initial-cluster-state", "existing"));
        Owner account = SystemdUnit.account(file.path(), host);
        file.convergence(host).system(settings, account); // before the data goes, so that no start bootstraps
        boolean hadData = host.hasData();
        Path oldData = SetAside.nextIn(host.config().dataDirectory());
        SetAside.all(host.config().dataDirectory(), host.config().walDirectory());
        if (hadData) {
            file.onChange("set the data aside in " + oldData);
        }
        if (host.directory() != null) {
            Path aside = host.directory().setAside();
            if (aside != null) {
                file.onChange("set the host's files aside in " + aside);
            }
            if (aside != null && Files.exists(aside.resolve("ca.key"))) {
                file.warn("the CA's key remains in " + aside + "; erase it before you give this host away");
            }
            if (!host.directory()
                    .member()
                    .certFile()
                    .equals(host.config().peerTls().certFile())) {
                // With the operator's certificates, the host is added again by hand.
                settings = HostSettings.read(file.path()).with(Map.of("host-dir", ""));
            }
        }
        file.convergence(host).system(settings, account);
    }
}
