package io.stele.server.cli;

import io.stele.server.config.ConfigException;
import io.stele.server.platform.FreePorts;
import io.stele.transport.PrivateFiles;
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

    private final Path directory;
    private final int[] clientPorts;
    private final int[] peerPorts;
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
        this.directory = directory;
        this.log = log;
        this.isSecure = isSecure;
        clientPorts = new int[count];
        peerPorts = new int[count];
        try {
            Path file = directory.resolve(PORTS_FILE);
            if (Files.exists(file)) {
                readPorts(file);
            } else {
                takePorts();
                Files.createDirectories(
                        directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
                writePorts(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot use " + directory + ": " + e.getMessage(), e);
        }
        List<String> names =
                IntStream.range(0, count).mapToObj(LocalCluster::name).toList();
        certificates = isSecure ? new LocalCertificates(directory.resolve("certs"), names) : null;
    }

    private void readPorts(Path file) throws IOException {
        Properties ports = new Properties();
        try (Reader reader = Files.newBufferedReader(file)) {
            ports.load(reader);
        }
        int count = Integer.parseInt(ports.getProperty("members"));
        if (count != clientPorts.length) {
            throw new ConfigException(
                    directory + " holds a cluster of " + count + " members, not " + clientPorts.length);
        }
        if (Boolean.parseBoolean(ports.getProperty("secure")) != isSecure) {
            throw new ConfigException(
                    directory + " holds a cluster that was created " + (isSecure ? "without" : "with") + " --secure");
        }
        for (int i = 0; i < count; i++) {
            clientPorts[i] = Integer.parseInt(ports.getProperty("client." + name(i)));
            peerPorts[i] = Integer.parseInt(ports.getProperty("peer." + name(i)));
        }
    }

    private void writePorts(Path file) throws IOException {
        Properties ports = new Properties();
        ports.setProperty("secure", Boolean.toString(isSecure));
        ports.setProperty("members", Integer.toString(clientPorts.length));
        for (int i = 0; i < clientPorts.length; i++) {
            ports.setProperty("client." + name(i), Integer.toString(clientPorts[i]));
            ports.setProperty("peer." + name(i), Integer.toString(peerPorts[i]));
        }
        try (Writer writer = Files.newBufferedWriter(PrivateFiles.touch(file))) {
            ports.store(writer, "ports of a cluster that 'stele local' has started");
        }
    }

    private void takePorts() {
        int[] ports = FreePorts.find(2 * clientPorts.length);
        System.arraycopy(ports, 0, clientPorts, 0, clientPorts.length);
        System.arraycopy(ports, clientPorts.length, peerPorts, 0, peerPorts.length);
    }

    private static String name(int member) {
        return "m" + (member + 1);
    }

    private String peerUrl(int member) {
        return url(peerPorts[member]);
    }

    private String url(int port) {
        return (isSecure ? "https" : "http") + "://127.0.0.1:" + port;
    }

    /** Starts all members; true when all of them serve. */
    boolean start() {
        String initial = IntStream.range(0, clientPorts.length)
                .mapToObj(i -> name(i) + "=" + peerUrl(i))
                .collect(Collectors.joining(","));
        for (int i = 0; i < clientPorts.length; i++) {
            List<String> flags = new ArrayList<>(List.of(
                    "--name=" + name(i),
                    "--data-dir=" + directory.resolve(name(i)),
                    "--listen-client-urls=" + url(clientPorts[i])));
            if (isSecure) {
                flags.addAll(certificates.serverFlags(name(i)));
            }
            if (clientPorts.length > 1) {
                flags.add("--listen-peer-urls=" + peerUrl(i));
                flags.add("--initial-advertise-peer-urls=" + peerUrl(i));
                flags.add("--initial-cluster=" + initial);
                flags.add("--warm-up-timeout=0");
            }
            members.add(new LocalMember(name(i), flags, log));
        }
        boolean allReady = true;
        for (LocalMember member : members) {
            allReady &= member.awaitReady();
        }
        return allReady;
    }

    /** Where clients find the members, separated by commas. */
    String endpoints() {
        return IntStream.of(clientPorts)
                .mapToObj(port -> isSecure ? url(port) : "127.0.0.1:" + port)
                .collect(Collectors.joining(","));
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
