package io.stele.systemtests.jetcd;

import io.stele.harness.Program;
import io.stele.perf.process.ProcessCluster;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** The server as the build has packaged it, with its own class path: this JVM has jetcd's versions of the libraries. */
final class PackagedServer {
    /** The election timeout is five times the default, because four cold JVMs can starve each other for seconds. */
    private static final List<String> FLAGS = List.of("--wal-segment-bytes=8388608", "--election-timeout=5000");

    private PackagedServer() {}

    static Program program() throws IOException {
        Path home = Path.of(System.getProperty("stele.checkout"));
        Path target = home.resolve("server/gateway/target");
        Path jar = target.resolve("stele-gateway-" + System.getProperty("stele.version") + ".jar");
        String classPath = jar + File.pathSeparator + Files.readString(target.resolve("classpath.txt"));
        return Program.java(home, classPath, Program.SERVER_MAIN);
    }

    /** A cluster that has not been started. */
    static ProcessCluster cluster(Path directory, int count) throws IOException {
        return new ProcessCluster(program(), directory, count, FLAGS);
    }

    static List<URI> urls(ProcessCluster cluster) {
        return IntStream.range(0, cluster.count())
                .mapToObj(i -> URI.create(cluster.clientUrl(i)))
                .toList();
    }
}
