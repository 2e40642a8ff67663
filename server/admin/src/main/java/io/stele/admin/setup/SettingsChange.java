package io.stele.admin.setup;

import io.stele.admin.files.KeptFiles;
import io.stele.admin.files.Owner;
import io.stele.admin.host.FormerSettings;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostChange;
import io.stele.admin.host.HostSettings;
import io.stele.admin.systemd.SystemdUnit;
import io.stele.server.config.ConfigText;
import io.stele.settings.ConfigException;
import io.stele.transport.tls.TlsException;
import java.io.IOException;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a host's member other settings, as a {@link HostChange}. The caller holds the host's lock. */
public final class SettingsChange {
    private static final Logger LOG = LoggerFactory.getLogger(SettingsChange.class);
    private static final String LEVEL_MAX = "feature-level-max";

    /** The command's part, which needs the parser of the server's flags. */
    public interface Command {
        Host describe(ConfigText settings);

        /** Writes these settings, and all files that are derived from them. */
        Host converge(ConfigText settings) throws IOException;

        Convergence convergence(Host host);

        /** Throws unless a {@link ServiceTrial} with these settings succeeds. */
        void tryStart(ConfigText settings, SystemdUnit service) throws IOException, InterruptedException;

        void warn(String warning);
    }

    private final Command command;
    private final SystemdUnit service;
    private final Preflight checks;
    private final ConfigText wanted;
    private final Host planned;
    private final Adoption adoption;
    private final FormerSettings record;
    private final ConfigText former;

    /** The host under its former settings; null if those are of no use, so that there is no way back. */
    private final Host before;

    private final KeptFiles setUp;
    private SystemdUnit.Condition conditionBefore;
    private boolean restarts;

    /** {@code adoption} is null for a host that keeps its set-up. */
    public SettingsChange(Command command, SystemdUnit service, Preflight checks, ConfigText wanted, Adoption adoption)
            throws IOException {
        this.command = command;
        this.service = service;
        this.checks = checks;
        this.wanted = wanted;
        this.adoption = adoption;
        planned = command.describe(wanted);
        record = new FormerSettings(wanted.path());
        ConfigText started = service.isRunning(planned) ? record.started(planned.directory()) : null;
        former = withLevel(started == null ? new ConfigText(wanted.path(), wanted.original()) : started);
        before = describeFormer();
        setUp = adoption == null ? null : planned.directory().keepSetUp();
    }

    /** {@code isForced}: whether the member restarts even if it runs with these settings. */
    public Host run(boolean isForced) throws IOException {
        if (isForced) {
            Owner.delete(planned.directory().startedWith());
        }
        new HostChange(this::tryOut, this::change, this::verify, this::goBack).run();
        return planned;
    }

    private void tryOut() throws IOException, InterruptedException {
        Host present = before == null ? planned : before;
        service.requireData(planned);
        boolean isCurrent =
                command.convergence(planned).isInEffect(wanted, SystemdUnit.account(wanted.path(), planned));
        boolean isRunning = service.isRunning(present);
        restarts = service.isManaged() && isRunning && !isCurrent;
        if (!wanted.text().equals(wanted.original()) || (isRunning && !isCurrent)) {
            if (present.hasCa() || present.isKeyless()) {
                command.convergence(present).certificates(false); // the checks need them
            }
            try {
                checks.attempt(() -> trySettings(present));
            } catch (IOException | RuntimeException e) {
                if (isRunning && !former.values().equals(new ConfigText(wanted.path(), wanted.original()).values())) {
                    command.warn("the member runs without your edits of " + wanted.path()
                            + "; correct them before its next start");
                }
                throw e;
            }
            checks.checkPorts(present);
            checks.checkMove(present);
            checks.checkPeerTls(present);
            if (restarts) {
                checks.awaitStop(present);
            }
            checks.conclude();
        }
        conditionBefore = service.condition(present);
    }

    private void trySettings(Host present) throws IOException, InterruptedException {
        if (planned.hasCa() && logsInByCertificate(present) && !logsInByCertificate(planned)) {
            throw new ConfigException("root could not log in: it needs client-cert-auth and an https:// client URL");
        }
        TrialHandshakes.tryOut(planned, this::adopt);
        if (adoption == null && !planned.hasCa() && !planned.flag("cert-file").equals(present.flag("cert-file"))) {
            TrialHandshakes.checkOwnCertificate(planned);
        }
        command.tryStart(wanted, service);
    }

    private static boolean logsInByCertificate(Host host) {
        return host.clientUrl().isTls() && host.config().clientTls().clientCertAuth();
    }

    private void change() throws IOException {
        if (restarts && before != null && conditionBefore.isAtLeast(SystemdUnit.Condition.SERVING)) {
            record.beginSwitch(planned.directory(), former, wanted);
        }
        adopt(planned);
        command.converge(wanted);
    }

    private void adopt(Host host) throws IOException {
        if (adoption != null) {
            adoption.install(host);
        }
    }

    private void verify() throws IOException, InterruptedException {
        service.start(planned);
        record.endSwitch();
    }

    /** The new settings stay if the member runs no worse with them, as they may be one step of a longer repair. */
    private void goBack() throws IOException, InterruptedException {
        SystemdUnit.Condition reached = service.reached();
        if (before == null || (reached != SystemdUnit.Condition.DOWN && reached.isAtLeast(conditionBefore))) {
            record.endSwitch();
            return;
        }
        if (service.hasStarted() && !former.values().equals(wanted.values())) {
            service.stop();
        }
        record.putBack(former, wanted, command::warn);
        record.endSwitch();
        if (setUp != null) {
            setUp.writeTo(planned.directory().path());
        }
        Host host = command.converge(HostSettings.read(wanted.path()));
        if (service.hasStarted() && conditionBefore != SystemdUnit.Condition.DOWN) {
            service.resume(host, conditionBefore);
        }
    }

    /** A raised limit stays, because the cluster may reach the higher level at once, and that cannot be undone. */
    private ConfigText withLevel(ConfigText settings) {
        String old = settings.value(LEVEL_MAX);
        String next = planned.flag(LEVEL_MAX);
        return old.matches("\\d{1,9}") && (next.isEmpty() || Integer.parseInt(next) > Integer.parseInt(old))
                ? settings.with(Map.of(LEVEL_MAX, next))
                : settings;
    }

    private Host describeFormer() {
        try {
            Host host = command.describe(former);
            return (host.directory() != null || adoption != null) && (host.hasData() || !planned.hasData())
                    ? host
                    : null;
        } catch (ConfigException | TlsException e) {
            LOG.debug("the former settings cannot be used: {}", e.getMessage());
            return null;
        }
    }
}
