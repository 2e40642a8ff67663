package io.stele.perf.release;

import io.stele.client.ClientContext;
import io.stele.client.StatusResult;
import io.stele.client.SteleClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** One member of the upgrade check. Its address and data directory stay while the build that runs it changes. */
final class MemberProcess {
    final String name;
    final String endpoint;
    final Path directory;
    final List<String> flags;

    private final Path log;
    private Process process;
    private SteleClient client;

    MemberProcess(String name, Path work, int clientPort, String peerUrl, String cluster) {
        this.name = name;
        endpoint = "127.0.0.1:" + clientPort;
        directory = work.resolve(name);
        log = work.resolve(name + ".log");
        flags = List.of(
                "--name=" + name,
                "--data-dir=" + directory,
                "--listen-client-urls=http://" + endpoint,
                "--advertise-client-urls=http://" + endpoint,
                "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster=" + cluster,
                "--heartbeat-interval=100",
                "--election-timeout=1000",
                "--wal-segment-bytes=16777216",
                "--checkpoint-bytes=16777216");
    }

    void start(Build build) throws IOException {
        Files.writeString(
                log,
                "--- starting the " + build.name() + " build\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        process = build.stele(flags)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    void awaitReady() throws Exception {
        UpgradeCheck.await(name + " to serve", () -> {
            UpgradeCheck.check(process.isAlive(), name + " exited; see " + log);
            String text = Files.readString(log);
            return text.lastIndexOf("ready to serve client requests") > text.lastIndexOf("--- starting");
        });
        client = SteleClient.connect(new ClientContext().endpoints(endpoint).cluster(false));
    }

    void stop() throws InterruptedException {
        client.close();
        process.destroy();
        UpgradeCheck.check(
                process.waitFor(1, TimeUnit.MINUTES) && process.exitValue() == 0, name + " did not stop cleanly");
    }

    void kill() throws InterruptedException {
        client.close();
        process.destroyForcibly().waitFor();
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
                .filter(line -> line.contains(" ERROR "))
                .toList();
    }

    /** Changes when a snapshot is installed, which replaces the page file. */
    Object pageFileIdentity() throws IOException {
        return Files.readAttributes(directory.resolve("pages"), BasicFileAttributes.class)
                .fileKey();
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
