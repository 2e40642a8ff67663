package io.stele.server.cli;

import io.stele.server.Server;
import io.stele.server.config.AutoCompaction;
import io.stele.server.config.ClusterConfig;
import io.stele.server.config.FrontEndConfig;
import io.stele.server.config.InitialMember;
import io.stele.server.config.ListenUrl;
import io.stele.server.config.ServerConfig;
import io.stele.server.config.ThreadingMode;
import io.stele.transport.platform.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import picocli.CommandLine.Command;

/**
 * The CDS training run, which {@code bin/stele} starts once after each build. It runs two members on the loopback
 * interface in a temporary directory and sends requests to both, so that the JVM archives the classes of a leader, a
 * follower and the gateway.
 */
@Command(name = "rehearse", hidden = true, description = "Starts and stops two members; for preparing fast starts.")
final class CdsTrainingCommand implements Callable<Integer> {
    private static final int SEGMENT_BYTES = 4 * 1024 * 1024;
    private static final String HOST = "127.0.0.1";
    private static final long TIMEOUT_SECONDS = 30;

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException, TimeoutException {
        Main.commandLine().parseArgs("--name=m"); // this run has not read the server's flags
        Path directory = Files.createTempDirectory("stele-rehearsal");
        List<InitialMember> members = Arrays.stream(FreePorts.find(2))
                .mapToObj(port -> new InitialMember("m" + port, List.of(new ListenUrl(HOST, port))))
                .toList();
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Future<Server>> starting = new ArrayList<>();
        List<Server> servers = new ArrayList<>();
        try {
            for (InitialMember member : members) { // a start returns only when there is a quorum
                starting.add(threads.submit(() -> launch(directory, member, members)));
            }
            for (Future<Server> server : starting) {
                servers.add(server.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
            }
            for (Server server : servers) {
                FirstRequests.send(server.clientUrls().get(0).port());
            }
        } finally {
            threads.shutdown();
            CloseHelper.closeAll(servers);
            deleteTree(directory);
        }
        return 0;
    }

    private static Server launch(Path directory, InitialMember member, List<InitialMember> members) {
        List<ListenUrl> anyPort = List.of(new ListenUrl(HOST, 0));
        ServerConfig config = new ServerConfig(
                member.name(),
                directory.resolve(member.name()),
                anyPort,
                anyPort,
                new ClusterConfig(directory.toString(), member.peerUrls(), member.peerUrls(), members, false),
                50,
                250,
                ServerConfig.MAX_REQUEST_BYTES_DEFAULT,
                ServerConfig.MAX_TXN_OPS_DEFAULT,
                ServerConfig.CHECKPOINT_BYTES_DEFAULT,
                SEGMENT_BYTES,
                -1,
                0,
                ThreadingMode.SHARED,
                AutoCompaction.OFF,
                ServerConfig.WATCH_PROGRESS_NOTIFY_MS_DEFAULT,
                FrontEndConfig.DEFAULT,
                "error");
        return Server.launch(config, (agent, cause) -> {
            throw new IllegalStateException(agent + " failed", cause);
        });
    }

    private static void deleteTree(Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
