package io.stele.systemtests.release;

import io.stele.client.ClientContext;
import io.stele.client.StatusResult;
import io.stele.client.SteleClient;
import io.stele.client.VersionResult;
import io.stele.perf.process.ServerProcess;
import io.stele.protocol.ClusterLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** One member of the upgrade check. Its address and data directory stay while the build that runs it changes. */
final class UpgradedMember {
    final String name;
    final String endpoint;
    final Path directory;
    final String peerUrl;
    final List<String> flags;

    private final Path log;
    private final List<String> expectedErrors = new ArrayList<>();
    private ServerProcess process;
    private SteleClient client;

    UpgradedMember(ClusterLayout layout, int index, List<String> commonFlags) {
        name = layout.names().get(index);
        endpoint = layout.clientUrls().get(index);
        peerUrl = layout.peerUrls().get(index);
        directory = layout.dataDirectory(index);
        log = layout.directory().resolve(name + ".log");
        flags = layout.arguments(index, List.of("--advertise-client-urls=" + endpoint), commonFlags);
    }

    void start(Build build, String... moreFlags) throws IOException {
        Files.writeString(
                log,
                "--- starting the " + build.name() + " build\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        List<String> arguments = new ArrayList<>(flags);
        arguments.addAll(List.of(moreFlags));
        process = new ServerProcess(build.stele(), arguments, log);
    }

    void awaitReady() throws InterruptedException {
        process.awaitReadyNs();
    }

    void stop() throws InterruptedException {
        disconnect();
        int exitCode = process.stop();
        UpgradeCheck.check(exitCode == 0, name + " did not stop cleanly, but with exit code " + exitCode);
    }

    void kill() {
        disconnect();
        process.kill();
    }

    private void disconnect() {
        if (client != null) {
            client.close();
            client = null;
        }
    }

    /** Leaves the stopped member as on a new disk. */
    void emptyDisk() throws IOException {
        Files.move(directory, directory.resolveSibling(name + ".lost"));
        expectedErrors.add("rollback detected");
    }

    /** A client that talks to this member only. Releases before 0.9.0 do not serve it. */
    SteleClient client() {
        if (client == null) {
            client = SteleClient.connect(new ClientContext().endpoints(endpoint).cluster(false));
        }
        return client;
    }

    StatusResult status() {
        return client().maintenance().status().join();
    }

    VersionResult version() {
        return client().maintenance().version().join();
    }

    int featureLevel() {
        return version().clusterFeatureLevel();
    }

    boolean isLeader() {
        StatusResult status = status();
        return status.leaderId() == status.header().memberId();
    }

    List<String> loggedErrors() throws IOException {
        return Files.readAllLines(log).stream()
                .filter(line ->
                        line.contains(" ERROR ") && expectedErrors.stream().noneMatch(line::contains))
                .toList();
    }

    void awaitError(String text) throws Exception {
        UpgradeCheck.await(
                name + " to log '" + text + "'", () -> Files.readString(log).contains(text));
        expectedErrors.add(text);
    }

    /** Changes when a snapshot is installed, which replaces the page file. */
    Object pageFileIdentity() throws IOException {
        return Files.readAttributes(directory.resolve("pages"), BasicFileAttributes.class)
                .fileKey();
    }

    boolean hasReplacedPageFile(Object identity) throws IOException {
        try {
            return !identity.equals(pageFileIdentity());
        } catch (NoSuchFileException e) {
            return false; // the old file has been set aside, and the new one is not in place yet
        }
    }

    /** A checksum of each file except the lock file, which holds the process id. */
    Map<Path, Long> checksums() throws IOException {
        Map<Path, Long> checksums = new TreeMap<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.filter(each -> !each.endsWith("lock")).toList()) {
                CRC32C crc = new CRC32C();
                crc.update(Files.readAllBytes(file));
                checksums.put(file, crc.getValue());
            }
        }
        return checksums;
    }
}
