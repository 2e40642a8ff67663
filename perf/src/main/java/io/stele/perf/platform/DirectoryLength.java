package io.stele.perf.platform;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The size of a running store's data directory.
 *
 * @param bytes the total length of all files.
 * @param log the part that the WAL keeps however little it holds. Both stores keep the current segment and the next.
 *     Stele also keeps one spare segment and {@code wal.headers}. Any further segment counts as data.
 * @param reserve the part in Stele's {@code ballast} file, which it releases when the disk is full.
 */
public record DirectoryLength(long bytes, long log, long reserve) {
    private static final int ETCD_SEGMENTS = 2;
    private static final int STELE_SEGMENTS = 3;

    /** Adds up the files, ignoring those that are deleted meanwhile. */
    public static DirectoryLength of(Path directory) throws IOException {
        Sum sum = new Sum();
        Files.walkFileTree(directory, sum);
        long segments = longest(sum.steleSegments, STELE_SEGMENTS) + longest(sum.etcdSegments, ETCD_SEGMENTS);
        return new DirectoryLength(sum.bytes, segments + sum.headers, sum.reserve);
    }

    private static long longest(List<Long> lengths, int count) {
        return lengths.stream().sorted(Comparator.reverseOrder()).limit(count).reduce(0L, Long::sum);
    }

    /** What is left without the WAL's fixed part and the reserve. */
    public long withoutFixed() {
        return bytes - log - reserve;
    }

    private static final class Sum extends SimpleFileVisitor<Path> {
        private final List<Long> steleSegments = new ArrayList<>();
        private final List<Long> etcdSegments = new ArrayList<>();
        private long bytes;
        private long headers;
        private long reserve;

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            String name = file.getFileName().toString();
            long length = attributes.size();
            bytes += length;
            if (file.endsWith("wal.headers")) {
                headers += length;
            } else if (name.startsWith("wal-")) {
                steleSegments.add(length);
            } else if (name.endsWith(".wal") || file.getParent().endsWith("wal")) { // the next segment is a .tmp file
                etcdSegments.add(length);
            } else if (file.endsWith("ballast")) {
                reserve += length;
            }
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException gone) throws IOException {
            if (Files.exists(file)) {
                throw gone;
            }
            return FileVisitResult.CONTINUE;
        }
    }
}
