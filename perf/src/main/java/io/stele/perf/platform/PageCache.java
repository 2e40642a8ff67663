package io.stele.perf.platform;

import io.stele.harness.Program;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;

/** Drops one directory's files from the page cache, with GNU {@code dd}. It needs no privileges. */
public final class PageCache {
    private PageCache() {}

    /** No process may have the files mapped. */
    public static void evict(Path directory) throws IOException, InterruptedException {
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                    channel.force(false); // dirty pages cannot be dropped
                }
                Program.of("dd").output("if=" + file, "iflag=nocache", "count=0", "status=none");
            }
        }
    }
}
