package io.stele.server.cli;

import io.stele.server.Server;
import io.stele.server.config.ServerOptions;
import io.stele.server.platform.ThreadScheduling;
import io.stele.transport.platform.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * The CDS training run, which {@code bin/stele} starts once after each build. In a temporary directory and on the
 * loopback interface, it starts a member, restores its snapshot, and adds a learner to the restored one. The JVM
 * then archives the classes of all that. Flags in the environment have no effect on it.
 */
@Command(name = "rehearse", hidden = true, description = "Starts and stops two members; for preparing fast starts.")
final class CdsTrainingCommand implements Callable<Integer> {
    private static final int SEGMENT_BYTES = 4 * 1024 * 1024;
    private static final String LOOPBACK = "http://127.0.0.1:";
    private static final long TIMEOUT_SECONDS = 60;

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException, TimeoutException {
        Path directory = Files.createTempDirectory("stele-rehearsal");
        FutureTask<Integer> training = new FutureTask<>(() -> train(directory));
        try {
            new Thread(training, "stele-training").start(); // a member without a quorum would wait forever
            return training.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } finally {
            LogSetup.close();
            deleteTree(directory);
        }
    }

    private static int train(Path directory) throws IOException {
        int[] ports = FreePorts.find(3);
        String firstUrl = LOOPBACK + ports[0];
        String secondUrl = LOOPBACK + ports[1];
        Path snapshot = directory.resolve("snapshot");
        try (Server saved = launch(directory, "saved", firstUrl, "--listen-client-urls=" + LOOPBACK + ports[2])) {
            ThreadScheduling.deferStartUpAndCompilers();
            FirstRequests.send(clientPort(saved));
            Files.write(snapshot, FirstRequests.snapshot(clientPort(saved)));
        }

        List<String> restore = new ArrayList<>(List.of("snapshot", "restore", snapshot.toString()));
        restore.addAll(memberFlags(directory, "m1", firstUrl));
        int exitCode = Main.commandLine(restore).execute(restore.toArray(String[]::new));
        if (exitCode != 0) {
            return exitCode;
        }

        try (Server leader = launch(directory, "m1", firstUrl)) {
            FirstRequests.addLearner(clientPort(leader), secondUrl);
            String cluster = "--initial-cluster=m1=" + firstUrl + ",m2=" + secondUrl;
            Server learner = launch(directory, "m2", secondUrl, cluster, "--initial-cluster-state=existing");
            try (learner) {
                FirstRequests.send(clientPort(leader));
            }
        }
        return 0;
    }

    private static List<String> memberFlags(Path directory, String name, String peerUrl) {
        return List.of(
                "--name=" + name,
                "--data-dir=" + directory.resolve(name),
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster-token=" + directory);
    }

    private static Server launch(Path directory, String name, String peerUrl, String... overrides) {
        List<String> flags = new ArrayList<>(memberFlags(directory, name, peerUrl));
        flags.add("--listen-peer-urls=" + peerUrl);
        flags.add("--listen-client-urls=" + LOOPBACK + 0);
        flags.add("--wal-segment-bytes=" + SEGMENT_BYTES);
        flags.addAll(List.of(overrides));
        String[] args = flags.toArray(String[]::new);
        CommandLine command = Main.commandLine(flags).setDefaultValueProvider(ServerOptions.defaults(Map.of(), args));
        command.parseArgs(args);
        return Server.launch(command.<Main>getCommand().configure(), (agent, cause) -> {
            throw new IllegalStateException(agent + " failed", cause);
        });
    }

    private static int clientPort(Server server) {
        return server.clientUrls().get(0).port();
    }

    private static void deleteTree(Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
