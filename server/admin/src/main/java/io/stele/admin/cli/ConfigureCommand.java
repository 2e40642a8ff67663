package io.stele.admin.cli;

import io.stele.admin.files.Owner;
import io.stele.admin.host.FormerSettings;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostSettings;
import io.stele.admin.systemd.SystemdUnit;
import io.stele.server.config.ConfigText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code stele configure}. */
@Command(
        name = "configure",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Apply these flags and your edits of the configuration to this host, and restart its member if"
                + " they need that. It tries them first, and goes back if the member fails with them. Hosts that"
                + " run it together take turns.")
final class ConfigureCommand implements Callable<Integer> {
    @Mixin
    private HostSetup setup;

    @Option(
            names = "--restart",
            description = "Restart the member even if no setting has changed, as after an upgrade.")
    private boolean restarts;

    /** From the packaged unit, as root. */
    @Option(names = "--before-start", hidden = true)
    private boolean isBeforeStart;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (isBeforeStart) {
            prepare(setup.file());
            return 0;
        }
        Host present = setup.open();
        if (present == null || !present.isSetUp()) {
            throw setup.file().notSetUp();
        }
        setup.conclude(setup.reconfigure(null, restarts));
        return 0;
    }

    /**
     * In a manual installation, a missing directory is not created, because the member could bootstrap in an empty one.
     */
    private static void prepare(HostFile file) throws IOException {
        FormerSettings former = new FormerSettings(file.path());
        former.settle(file::warn);
        HostSettings settings = new HostSettings(file.path());
        if (!settings.value("host-dir").isEmpty()) {
            settings.followAddress();
            ConfigText text = settings.text();
            Host host = file.describe(text);
            Owner service = SystemdUnit.account(file.path(), host);
            Path open = service.changeableIn(file.path());
            if (open == null) {
                former.onStart(text);
                file.convergence(host).system(text, service);
            } else { // otherwise the service could make root give it any new directory, and widen its sandbox
                file.warn("the service's user can change " + open + ", so this start repairs nothing; let only root"
                        + " write it, or run 'stele configure' after each edit");
            }
        }
    }
}
