package io.stele.systemtests.release;

import io.stele.client.ClientContext;
import io.stele.client.StatusResult;
import io.stele.client.SteleClient;
import io.stele.perf.process.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** One member of the upgrade check. Its address and data directory stay while the build that runs it changes. */
final class UpgradedMember {
    final String name;
    final String endpoint;
    final Path directory;
    final List<String> flags;

    private final ProcessCluster cluster;
    private final int index;
    private final Path log;
    private final Set<String> knownErrors = new HashSet<>();
    private String version;
    private SteleClient client;

    UpgradedMember(ProcessCluster cluster, int index) {
        this.cluster = cluster;
        this.index = index;
        name = cluster.name(index);
        endpoint = cluster.endpoint(index);
        directory = cluster.dataDirectory(index);
        log = cluster.log(index);
        flags = cluster.arguments(index);
    }

    void start(Build build) throws IOException {
        Files.writeString(
                log,
                "--- starting the " + build.name() + " build\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        version = build.version();
        cluster.launch(index, build.stele());
    }

    void awaitReady() throws InterruptedException {
        cluster.node(index).awaitReadyNs();
        client = SteleClient.connect(new ClientContext().endpoints(endpoint).cluster(false));
    }

    void stop() throws InterruptedException, IOException {
        client.close();
        int linesBefore = Files.readAllLines(log).size();
        int exitCode = cluster.node(index).stop();
        List<String> logged = Files.readAllLines(log).stream().skip(linesBefore).toList();
        if (KnownFailure.isCrashOnStop(version, exitCode, logged)) {
            System.out.println("known failure: " + KnownFailure.CRASH_ON_STOP);
            knownErrors.addAll(logged);
        } else {
            UpgradeCheck.check(exitCode == 0, name + " did not stop cleanly, but with exit code " + exitCode);
        }
    }

    void kill() {
        client.close();
        cluster.node(index).kill();
    }

    /** A client that talks to this member only. */
    SteleClient client() {
        return client;
    }

    StatusResult status() {
        return client.maintenance().status().join();
    }

    boolean isLeader() {
        StatusResult status = status();
        return status.leaderId() == status.header().memberId();
    }

    List<String> loggedErrors() throws IOException {
        return Files.readAllLines(log).stream()
                .filter(line -> line.contains(" ERROR ") && !knownErrors.contains(line))
                .toList();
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
