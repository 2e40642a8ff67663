package io.stele.admin.systemd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.admin.files.FileAccess;
import io.stele.admin.files.Owner;
import io.stele.admin.files.SystemUser;
import io.stele.admin.host.Fields;
import io.stele.admin.host.FormerSettings;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostLifecycle;
import io.stele.admin.host.HostSettings;
import io.stele.admin.host.KeylessClient;
import io.stele.admin.host.LocalAdmin;
import io.stele.admin.host.MemberStatus;
import io.stele.admin.host.PathCheck;
import io.stele.server.config.ConfigText;
import io.stele.settings.ConfigException;
import io.stele.settings.ListenUrl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The packaged service. Where systemd does not run it, the operator is told what to do instead. */
public final class SystemdUnit {
    public static final String CONFIG_FILE = "/etc/stele/stele.yaml";
    public static final Path STATE_DIRECTORY = Path.of("/var/lib/stele");

    private static final String NAME = "stele";
    private static final long POLL_MS = 300;
    private static final int JOURNAL_LINES_MAX = 12;
    private static final Duration TRIAL_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(15);

    /** A member restarts once after some repairs, such as that of a rollback. */
    private static final int RESTARTS_MAX = 1;

    /** Long enough for the member to try a destination again that has just been repaired. */
    private static final Duration BACKUP_TIMEOUT = Duration.ofSeconds(5);

    /** How well the member runs, from worst to best. */
    public enum Condition {
        /** The service is stopped, or fails. */
        DOWN,
        /** The member waits, as for a quorum. */
        RUNNING,
        /** It serves, but its backup fails. */
        SERVING,
        /** It serves, and has no problem with a backup. */
        HEALTHY;

        public boolean isAtLeast(Condition other) {
            return compareTo(other) >= 0;
        }
    }

    /** Runs {@code systemctl} or {@code journalctl}, and returns its output. Throws if it fails. */
    public interface Programs {
        String run(List<String> command) throws IOException;
    }

    private final Programs programs;
    private final Path configFile;
    private final boolean isManaged;
    private final Duration timeout;
    private final Consumer<String> changes;
    private final Consumer<String> out;
    private final Set<String> reported = new HashSet<>();
    private Instant journalFrom = Instant.now();
    private long backupWorkedNs;
    private Condition reached = Condition.DOWN;
    private boolean hasStarted;
    private boolean hasStopped;

    /** {@code standIn} takes the place of systemd in a test, and is otherwise null. */
    public SystemdUnit(
            Path configFile,
            boolean isWanted,
            Duration timeout,
            Programs standIn,
            Consumer<String> changes,
            Consumer<String> out) {
        programs = standIn == null ? SystemdUnit::execute : standIn;
        this.configFile = configFile;
        this.timeout = timeout;
        this.changes = changes;
        this.out = out;
        isManaged = isWanted && (standIn != null || hasUnit());
    }

    /** Whether root is working on the file that the packaged service reads. */
    public static boolean isPackaged(Path configFile) {
        return Owner.isRoot() && configFile.equals(Path.of(CONFIG_FILE));
    }

    /** The account that runs the member. Outside the package, it is the owner of the host's files. */
    public static Owner account(Path configFile, Host host) throws IOException {
        if (!isPackaged(configFile)) {
            // The account gets the host's keys, so once they exist, owning a data directory is not enough.
            Stream<Path> data = host.isSetUp() ? Stream.empty() : host.dataDirectories().stream();
            List<Path> directories =
                    Stream.concat(Stream.of(host.records().path()), data).toList();
            for (Path directory : directories) {
                try (FileAccess access = FileAccess.to(directory)) {
                    if (access.account().isOther() && (access.exists() || access.endsAtLink())) {
                        return access.account();
                    }
                }
            }
            try (FileAccess access = FileAccess.to(configFile.getParent())) {
                return Files.exists(host.records().path()) || host.hasData() ? Owner.CALLER : access.account();
            }
        }
        String name = hasSystemd() ? state(SystemdUnit::execute).text("User") : "";
        SystemUser user = SystemUser.named(name.isEmpty() ? NAME : name);
        if (user == null) {
            throw new ConfigException(
                    "the service's user does not exist; install the package, or run 'useradd -rU stele'");
        }
        return user.owner();
    }

    /** Also after a change that an interrupted run has made. */
    public static void reload(boolean isChanged) throws IOException {
        if (hasSystemd()
                && (isChanged
                        || state(SystemdUnit::execute).text("NeedDaemonReload").equals("yes"))) {
            execute(List.of("systemctl", "daemon-reload"));
        }
    }

    public boolean isManaged() {
        return isManaged;
    }

    /** Whether systemd runs this configuration, even if the command is to leave the service alone. */
    public boolean hasUnit() {
        return isPackaged(configFile) && hasSystemd();
    }

    public boolean isRunning(Host host) throws IOException {
        return isManaged ? isActive(state()) : host.isRunning();
    }

    /** Whether the service runs, but has not started with these settings. */
    public boolean runsWithOther(Host host, ConfigText settings) throws IOException {
        return isManaged && host.isSetUp() && isActive(state()) && !MemberStatus.isCurrent(host.directory(), settings);
    }

    /** A member that was installed by hand writes no status. */
    public Condition condition(Host host) throws IOException {
        if (!isManaged || !isActive(state())) {
            return Condition.DOWN;
        }
        MemberStatus status = MemberStatus.read(host.records());
        if (Files.exists(host.records().status())
                ? !status.isReady()
                : new HostLifecycle(host).survey().quorum() == null) {
            return Condition.RUNNING;
        }
        return status.backupProblem().isEmpty() ? Condition.HEALTHY : Condition.SERVING;
    }

    /** How far {@link #start} has seen the member get. */
    public Condition reached() {
        return reached;
    }

    /** Whether {@link #start} has asked for a start or a restart. */
    public boolean hasStarted() {
        return hasStarted;
    }

    /** True if the service was running. */
    public boolean stop() throws IOException {
        if (!isManaged || !isActive(state())) {
            return false;
        }
        hasStopped = true;
        skipTurn();
        systemctl("stop", NAME);
        return true;
    }

    /** Undoes a {@link #stop}, without waiting. Does nothing if there was none, or after {@link #keepStopped}. */
    public void undoStop() throws IOException {
        if (hasStopped) {
            systemctl("start", "--no-block", NAME);
            out.accept("warning: the member was stopped for this command, and is starting again");
        }
    }

    /** The stopped member has lost its data or its place, so there is no way back to it. */
    public void keepStopped() {
        hasStopped = false;
    }

    /** Starts the service after going back. It waits only for a member that has served before. */
    public void resume(Host host, Condition before) throws IOException, InterruptedException {
        launch(host, isActive(state()));
        if (before.isAtLeast(Condition.SERVING)) {
            await(() -> obstacleToServing(host));
            out.accept("Member " + host.config().name() + " serves again, as it did before.");
        }
    }

    public void disable() throws IOException {
        if (isManaged && state().text("UnitFileState").equals("enabled")) {
            systemctl("disable", NAME);
            changes.accept("disabled the service");
        }
        if (stop()) {
            changes.accept("stopped the service");
        }
    }

    /** Throws unless a copy of the unit passes a {@code ServiceTrial}. The service itself stays as it is. */
    public void tryOut(Host host, ConfigText settings, List<Path> writable) throws IOException {
        Path file = configFile.resolveSibling("." + configFile.getFileName() + ".trial");
        try {
            new Owner(0, account(configFile, host).gid()).write(file, settings.text(), "rw-r-----");
            systemctl("daemon-reload");
            Owner.CALLER.write(
                    TrialUnit.FILE,
                    TrialUnit.text(
                            systemctl("cat", NAME),
                            Sandbox.serviceLines(host, writable),
                            file,
                            isActive(state()),
                            TRIAL_TIMEOUT),
                    Owner.PRIVATE);
            systemctl("daemon-reload");
            journalFrom = Instant.now();
            try {
                systemctl("restart", TrialUnit.NAME);
            } catch (IOException e) {
                IOException failure = withJournal(TrialUnit.NAME, "the trial start has failed");
                failure.addSuppressed(e);
                throw failure;
            }
        } finally {
            Owner.delete(file);
            Owner.delete(TrialUnit.FILE);
        }
    }

    /** Throws if the service would wait for ever. */
    public void requireData(Host host) throws IOException {
        if (isManaged && !host.hasData() && host.members().size() == 1) {
            throw new IOException(host.config().dataDirectory() + " has no data, and there is no other member to copy"
                    + " it from; correct data-dir, mount its disk, or run 'stele restore'");
        }
    }

    /**
     * Runs the member with its present settings, and waits until it votes and has a backup. False if the start is left
     * to the operator.
     */
    public boolean start(Host host) throws IOException, InterruptedException {
        boolean isCurrent =
                host.directory() == null || MemberStatus.isCurrent(host.directory(), HostSettings.read(configFile));
        if (!isManaged) {
            if (!host.isRunning()) {
                out.accept("Start the member "
                        + (isPackaged(configFile) ? "with 'systemctl enable --now stele', or as the user stele " : "")
                        + "with: stele --config-file " + configFile);
            } else if (!isCurrent) {
                out.accept("Restart the member, because it runs with its earlier settings.");
            }
            return false;
        }
        requireData(host);
        if (!state().text("UnitFileState").equals("enabled")) {
            systemctl("enable", NAME);
            changes.accept("enabled the service");
        }
        if (!isCurrent || !isActive(state())) {
            boolean wasRunning = isActive(state());
            launch(host, wasRunning);
            changes.accept(wasRunning ? "restarted the service" : "started the service");
        }
        reached = Condition.RUNNING;
        await(() -> obstacleToServing(host));
        reached = Condition.HEALTHY;
        if (host.directory() != null && host.config().backup().isEnabled()) {
            backupWorkedNs = System.nanoTime();
            await(() -> obstacleToBackup(host));
            out.accept("ok: the backup can be restored");
        }
        out.accept("Member " + host.config().name() + " serves at " + host.clientUrl() + ".");
        return true;
    }

    /** A restart is one job of systemd, so it does not end halfway if this command is killed. */
    private void launch(Host host, boolean isRestart) throws IOException {
        systemctl("daemon-reload");
        if (host.directory() != null) {
            new FormerSettings(configFile).onStart(HostSettings.read(configFile));
        }
        hasStarted = true;
        Owner.delete(host.records().startedWith());
        journalFrom = Instant.now();
        skipTurn();
        systemctl(isRestart ? "restart" : "start", "--no-block", NAME);
    }

    /** A command has taken the member's turn to stop, or needs none. So this run of the unit must not wait again. */
    private void skipTurn() throws IOException {
        if (hasUnit()) {
            Owner.CALLER.write(Path.of("/run/stele-may-stop"), state().text("InvocationID"), Owner.PUBLIC);
        }
    }

    private String obstacleToServing(Host host) throws IOException {
        if (host.directory() != null && !Files.exists(host.directory().startedWith())) {
            return "it has not started";
        }
        if (host.directory() != null && !MemberStatus.read(host.directory()).isReady()) {
            return "it has no leader, or has not caught up";
        }
        if (host.hasCa()) {
            return new LocalAdmin(host).obstacle();
        }
        if (host.isKeyless()) {
            return new KeylessClient(host).obstacle();
        }
        ListenUrl url = host.config().listenClientUrls().get(0);
        return state().text("ActiveState").equals("active") && (url.isUnix() || PathCheck.isOpen(url))
                ? null
                : "it is still starting";
    }

    private String obstacleToBackup(Host host) throws IOException {
        MemberStatus status = MemberStatus.read(host.directory());
        reached = status.backupProblem().isEmpty() ? Condition.HEALTHY : Condition.SERVING;
        if (status.backupProblem().isEmpty()) {
            backupWorkedNs = System.nanoTime();
            return status.hasBackup() ? null : "its first backup is not complete";
        }
        if (System.nanoTime() - backupWorkedNs > BACKUP_TIMEOUT.toNanos()) {
            throw new IOException("the member serves, but its backup fails: " + status.backupProblem()
                    + "; remove the cause, and run the command again");
        }
        return status.backupProblem();
    }

    /** {@code purpose} returns why it is not met yet, or null. */
    private void await(Owner.Work<String> purpose) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        long earlierRestarts = Long.MAX_VALUE;
        long reportedNs = startNs;
        while (true) {
            Fields state = state();
            String obstacle = purpose.call();
            if (obstacle == null) {
                return;
            }
            earlierRestarts = Math.min(earlierRestarts, state.number("NRestarts"));
            if (!isActive(state) || state.number("NRestarts") - earlierRestarts > RESTARTS_MAX) {
                reached = Condition.DOWN;
                throw withJournal(NAME, "the service has failed");
            }
            if (System.nanoTime() - startNs > timeout.toNanos()) {
                throw withJournal(NAME, "the member is not ready yet (" + obstacle + ")");
            }
            if (System.nanoTime() - reportedNs > REPORT_INTERVAL.toNanos()) {
                reportedNs = System.nanoTime();
                Stream.concat(
                                Stream.of("waiting for the member: " + obstacle),
                                journal(NAME).stream()
                                        .filter(line -> line.matches(".* (WARN|ERROR) .*"))
                                        .map(line -> "journal: " + line))
                        .filter(reported::add)
                        .forEach(out);
            }
            Thread.sleep(POLL_MS);
        }
    }

    /** Prints the journal's last lines. The error quotes the member's last error line. */
    private IOException withJournal(String unit, String failure) {
        List<String> lines = journal(unit);
        lines.forEach(line -> out.accept("journal: " + line));
        return new IOException(failure
                + lines.stream()
                        .filter(line -> line.startsWith("stele: ") || line.contains(" ERROR "))
                        .reduce((earlier, later) -> later)
                        .map(line -> ": " + line.replaceFirst("^stele: ", ""))
                        .orElse("; see the journal's lines above"));
    }

    /** The service's last lines since this command has started it, without stack frames. */
    private List<String> journal(String unit) {
        try {
            programs.run(List.of("journalctl", "--sync"));
            List<String> lines = programs.run(List.of(
                            "journalctl",
                            "--unit=" + unit,
                            "--output=cat",
                            "--quiet",
                            "--lines=200",
                            "--since=@" + journalFrom.getEpochSecond()))
                    .lines()
                    .filter(line -> !line.matches("\\s+(at |\\.\\.\\.).*"))
                    .toList();
            return lines.subList(Math.max(0, lines.size() - JOURNAL_LINES_MAX), lines.size());
        } catch (IOException e) {
            return List.of(e.getMessage());
        }
    }

    private static boolean hasSystemd() {
        return Files.isDirectory(Path.of("/run/systemd/system"));
    }

    private Fields state() throws IOException {
        return state(programs);
    }

    private static Fields state(Programs programs) throws IOException {
        return Fields.parse(programs.run(List.of(
                "systemctl",
                "show",
                "--property=ActiveState,InvocationID,Job,NRestarts,NeedDaemonReload,UnitFileState,User",
                NAME)));
    }

    /** A unit whose start waits for its dependencies is inactive, but has a job. */
    private static boolean isActive(Fields state) {
        return state.text("ActiveState").matches("active|activating|deactivating|reloading")
                || state.text("Job").matches("[1-9].*");
    }

    private String systemctl(String... arguments) throws IOException {
        return programs.run(
                Stream.concat(Stream.of("systemctl"), Stream.of(arguments)).toList());
    }

    private static String execute(List<String> command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException("'" + String.join(" ", command) + "' failed: " + output);
        }
        return output;
    }
}
