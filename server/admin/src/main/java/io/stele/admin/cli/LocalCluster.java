package io.stele.admin.cli;

import io.stele.admin.ca.LocalCertificates;
import io.stele.protocol.ClusterLayout;
import io.stele.protocol.PrivateFiles;
import io.stele.settings.ConfigException;
import io.stele.transport.platform.FreePorts;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A cluster of child processes on this machine's loopback interface, for trying things out.
 *
 * <pre>
 *   DIR/local.properties    the ports, chosen at the first start and fixed from then on
 *   DIR/m1, DIR/m2, ...     data directories
 *   DIR/certs               the CA and the certificates of a secure cluster
 * </pre>
 */
final class LocalCluster implements AutoCloseable {
    static final int MEMBERS_MAX = 7;

    private static final String PORTS_FILE = "local.properties";
    private static final long STOP_TIMEOUT_MS = 20_000;

    private final ClusterLayout layout;
    private final List<LocalMember> members = new ArrayList<>();
    private final Consumer<String> log;
    private final boolean isSecure;
    /** Null unless secure. */
    private final LocalCertificates certificates;

    private volatile boolean isStopping;

    /** Chooses the ports, reusing those of an existing cluster. Starts nothing. */
    LocalCluster(Path directory, int count, boolean isSecure, Consumer<String> log) {
        if (count < 1 || count > MEMBERS_MAX) {
            throw new ConfigException("--members must be between 1 and " + MEMBERS_MAX + ", got " + count);
        }

        this.log = log;
        this.isSecure = isSecure;
        int[] ports;
        try {
            Path file = directory.resolve(PORTS_FILE);
            ports = Files.exists(file) ? readPorts(file, count) : writePorts(file, FreePorts.find(2 * count));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot use " + directory + ": " + e.getMessage(), e);
        }
        String scheme = isSecure ? "https" : "http";
        layout = ClusterLayout.of(directory, 1, ports, member -> "127.0.0.1", scheme, scheme);
        certificates = isSecure ? new LocalCertificates(directory.resolve("certs"), layout.names()) : null;
    }

    private int[] readPorts(Path file, int wanted) throws IOException {
        Properties ports = new Properties();
        try (Reader reader = Files.newBufferedReader(file)) {
            ports.load(reader);
        }
        int count = Integer.parseInt(ports.getProperty("members"));
        if (count != wanted) {
            throw new ConfigException(file.getParent() + " holds a cluster of " + count + " members, not " + wanted);
        }
        if (Boolean.parseBoolean(ports.getProperty("secure")) != isSecure) {
            throw new ConfigException(file.getParent() + " holds a cluster that was created "
                    + (isSecure ? "without" : "with") + " --secure");
        }
        return IntStream.range(0, 2 * count)
                .map(i -> Integer.parseInt(ports.getProperty(portName(i, count))))
                .toArray();
    }

    private int[] writePorts(Path file, int[] chosen) throws IOException {
        Properties ports = new Properties();
        ports.setProperty("secure", Boolean.toString(isSecure));
        ports.setProperty("members", Integer.toString(chosen.length / 2));
        for (int i = 0; i < chosen.length; i++) {
            ports.setProperty(portName(i, chosen.length / 2), Integer.toString(chosen[i]));
        }
        Files.createDirectories(
                file.toAbsolutePath().getParent(),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        try (Writer writer = Files.newBufferedWriter(PrivateFiles.touch(file))) {
            ports.store(writer, "ports of a cluster that 'stele local' has started");
        }
        return chosen;
    }

    private static String portName(int index, int count) {
        return (index < count ? "client.m" : "peer.m") + (index % count + 1);
    }

    /** Starts all members; true when all of them serve. */
    boolean start() {
        List<String> defaults = layout.names().size() > 1 ? List.of("--warm-up-timeout=0") : List.of();
        for (String name : layout.names()) {
            List<String> tls = isSecure ? certificates.serverFlags(name) : List.of();
            members.add(new LocalMember(name, layout.arguments(members.size(), defaults, tls), log));
        }
        boolean allReady = true;
        for (LocalMember member : members) {
            allReady &= member.awaitReady();
        }
        return allReady;
    }

    /** Where clients find the members, separated by commas. */
    String endpoints() {
        return String.join(",", layout.clientUrls()).replace("http://", "");
    }

    /** The flags with which stelectl or etcdctl connects, quoted for a shell. */
    String clientFlags() {
        List<String> flags = new ArrayList<>(List.of("--endpoints=" + endpoints()));
        flags.addAll(isSecure ? certificates.clientFlags() : List.of());
        return flags.stream()
                .map(flag -> flag.matches("[\\w=:/.,-]+") ? flag : "'" + flag.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    /** Waits until all members have exited, logging each exit; false if they were asked to stop. */
    boolean awaitEnd() throws InterruptedException {
        for (LocalMember member : members) {
            int exitCode = member.awaitEnd(Long.MAX_VALUE);
            if (isStopping) {
                return false;
            }
            log.accept(member.name() + " | exited with code " + exitCode);
        }
        return true;
    }

    /** Stops all members gracefully, and kills those that take too long. */
    @Override
    public void close() {
        isStopping = true;
        members.forEach(LocalMember::stop);
        try {
            for (LocalMember member : members) {
                member.awaitEnd(STOP_TIMEOUT_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
