package io.stele.transport.peer;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.agrona.IoUtil;

/**
 * Allocates the pages of Aeron's buffers in shared memory, on a background thread. The files are created sparse so that
 * the polling thread does not wait for them, but touching a missing page on a full file system stops the process.
 */
final class BufferBacking {
    /** Two streams in each direction, and as many that are about to end. Forged packets could create more. */
    private static final int FILES_PER_PEER_MAX = 8;

    private final BackgroundTask task;
    private Set<File> backed = Set.of();
    private final AtomicInteger dueTicks = new AtomicInteger();

    BufferBacking(Consumer<Throwable> errors) {
        task = new BackgroundTask("stele-peer-buffers", errors);
    }

    /** Any thread. The driver may create the stream's file a moment later, so two ticks look for it. */
    void onNewStream() {
        dueTicks.set(2);
    }

    void onTick(Path directory, int peerCount) {
        if (dueTicks.get() > 0 && !task.isRunning()) {
            dueTicks.decrementAndGet();
            task.start(() -> back(directory, peerCount * FILES_PER_PEER_MAX));
        }
    }

    private void back(Path directory, int fileCountMax) {
        List<File> files = new ArrayList<>();
        for (String kind : List.of("publications", "images")) {
            File[] found = directory.resolve(kind).toFile().listFiles();
            files.addAll(found == null ? List.of() : List.of(found));
        }
        if (files.size() <= fileCountMax) {
            files.stream().filter(file -> !backed.contains(file)).forEach(BufferBacking::load);
            backed = Set.copyOf(files);
        }
    }

    /** On tmpfs, reading a page through a mapping allocates it, and cannot disturb a writer. */
    private static void load(File file) {
        try (FileChannel channel = FileChannel.open(file.toPath())) {
            MappedByteBuffer mapped = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
            try {
                mapped.load();
            } finally {
                IoUtil.unmap(mapped);
            }
        } catch (NoSuchFileException e) {
            // its stream has ended
        } catch (IOException e) {
            throw new UncheckedIOException("cannot allocate " + file, e);
        }
    }
}
