package io.stele.server.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The packaged service. Where systemd does not run it, the operator is told what to do instead. */
public final class SystemdUnit {
    public static final String CONFIG_FILE = "/etc/stele/stele.yaml";
    public static final String USER = "stele";

    private static final String NAME = "stele";
    private static final long POLL_MS = 500;

    private final Path configFile;
    private final boolean isManaged;
    private final Consumer<String> out;

    public SystemdUnit(Path configFile, boolean isWanted, Consumer<String> out) {
        this.configFile = configFile;
        this.out = out;
        isManaged = isWanted && isPackaged(configFile) && Files.isDirectory(Path.of("/run/systemd/system"));
    }

    /** Whether root is working on the file that the packaged service reads. */
    public static boolean isPackaged(Path configFile) {
        return Owner.isRoot() && configFile.equals(Path.of(CONFIG_FILE));
    }

    /** The unit can write nowhere else than it says, and must not start before its disks are mounted. */
    public void allowWrites(Host host) throws IOException {
        if (!isPackaged(configFile)) {
            return;
        }
        String paths = Stream.concat(Stream.of(host.directory().path()), host.dataDirectories().stream())
                .filter(path -> !path.startsWith("/var/lib/stele"))
                .map(path -> quoted("-" + path))
                .collect(Collectors.joining(" "));
        String mounts = host.dataDirectories().stream()
                .map(path -> quoted(path.toString()))
                .collect(Collectors.joining(" "));
        Path directory = Path.of("/etc/systemd/system/stele.service.d");
        Owner.CALLER.createDirectories(directory, Owner.PUBLIC_DIRECTORY);
        Owner.CALLER.write(
                directory.resolve("host.conf"),
                "# Written by 'stele init' or 'stele join'.\n[Unit]\nRequiresMountsFor=" + mounts
                        + "\n[Service]\nReadWritePaths=" + paths + "\n",
                Owner.PUBLIC);
    }

    /** True if the service was running. */
    public boolean stop() throws IOException {
        if (!isManaged) {
            return false;
        }
        boolean wasRunning = isRunning();
        systemctl("stop", NAME);
        return wasRunning;
    }

    /** Undoes a {@link #stop}, without waiting. */
    public void resume() throws IOException {
        systemctl("start", "--no-block", NAME);
    }

    /** Starts the member, and waits until it serves as a voter. False if that is left to the operator. */
    public boolean start(Host host, Duration timeout) throws IOException, InterruptedException {
        if (!isManaged) {
            out.accept("Start the member "
                    + (isPackaged(configFile) ? "with 'systemctl enable --now stele', or as the user stele " : "")
                    + "with: stele --config-file " + configFile);
            return false;
        }
        systemctl("daemon-reload");
        systemctl("enable", "--now", "--no-block", NAME);
        out.accept("Started the service; waiting until the member votes.");
        long startNs = System.nanoTime();
        LocalAdmin admin = new LocalAdmin(host);
        for (String obstacle = admin.obstacle(); obstacle != null; obstacle = admin.obstacle()) {
            Thread.sleep(POLL_MS);
            if (!isRunning()) {
                throw new IOException("the service has stopped; 'journalctl -u stele' shows why");
            }
            if (System.nanoTime() - startNs > timeout.toNanos()) {
                throw new IOException("the member does not vote yet (" + obstacle
                        + "); it keeps trying, and 'journalctl -u stele' shows its progress");
            }
        }
        out.accept("Member " + host.config().name() + " serves at " + host.clientUrl() + ".");
        return true;
    }

    /** A unit whose start waits for its dependencies is inactive, but has a job. */
    private static boolean isRunning() throws IOException {
        return systemctl("show", "--property=ActiveState,Job", NAME)
                .lines()
                .anyMatch(line -> line.matches("ActiveState=(active|activating|deactivating|reloading)|Job=[1-9].*"));
    }

    private static String quoted(String path) {
        return '"' + path.replace("\\", "\\\\").replace("\"", "\\\"").replace("%", "%%") + '"';
    }

    private static String systemctl(String... arguments) throws IOException {
        List<String> command =
                Stream.concat(Stream.of("systemctl"), Stream.of(arguments)).toList();
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException("'" + String.join(" ", command) + "' failed: " + output);
        }
        return output;
    }
}
