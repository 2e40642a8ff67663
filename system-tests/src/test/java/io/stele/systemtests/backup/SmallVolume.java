package io.stele.systemtests.backup;

import io.stele.harness.Program;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A directory that a test can make unwritable. Where user namespaces are allowed, it is a tmpfs in a namespace of its
 * own, which the test really fills up. Elsewhere the directory is moved away instead.
 */
final class SmallVolume implements AutoCloseable {
    private static final String SCRIPT = "mount -t tmpfs -o size=512m tmpfs \"$0\" && echo mounted && read -r _";

    private final Path root;

    /** Keeps the namespace alive until its input ends; null without one. */
    private final Process holder;

    SmallVolume(Path mountPoint) throws IOException {
        Files.createDirectories(mountPoint);
        Process process = Program.isOnPath("unshare")
                ? Program.of("unshare")
                        .builder(List.of("-Urm", "sh", "-c", SCRIPT, mountPoint.toString()))
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start()
                : null;
        holder = process != null && process.getInputStream().read() >= 0 ? process : null;
        root = holder == null ? mountPoint : Path.of("/proc/" + holder.pid() + "/root" + mountPoint.toRealPath());
    }

    Path directory() {
        return root.resolve("backup");
    }

    /** What a member reports while the volume is unwritable. */
    String failure() {
        return holder == null ? "does not exist" : "No space left on device";
    }

    void fill() throws IOException {
        if (holder == null) {
            Files.move(directory(), root.resolve("away"));
            return;
        }
        try (OutputStream out = Files.newOutputStream(root.resolve("filler"))) {
            for (int length = 1 << 20; length >= 4096; ) {
                try {
                    out.write(new byte[length]);
                } catch (IOException e) {
                    length /= 2; // the volume is filling up, which is the aim
                }
            }
        }
    }

    void free() throws IOException {
        if (holder == null) {
            Files.move(root.resolve("away"), directory());
        } else {
            Files.delete(root.resolve("filler"));
        }
    }

    @Override
    public void close() {
        if (holder != null) {
            holder.destroyForcibly();
        }
    }
}
