package io.stele.transport.tls;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * A value that is loaded from files and follows their changes. A replacement that cannot be loaded leaves the previous
 * value in use. Changes are found by content, so it does not matter whether a file is rewritten, renamed or reached
 * through a new symbolic link. Thread-safe.
 */
public final class WatchedFiles<T> {
    private final List<Path> files;
    private final Supplier<T> loader;
    private final ReloadListener listener;
    /** A pipe, such as a shell's process substitution, can be read only once. */
    private final boolean isRereadable;

    private volatile T value;
    private byte[][] loadedContent;
    private String rejection;

    /** Loads the first value, or throws what {@code loader} throws. */
    public WatchedFiles(List<Path> files, Supplier<T> loader, ReloadListener listener) {
        this.files = List.copyOf(files);
        this.loader = loader;
        this.listener = listener;
        isRereadable = files.stream().allMatch(Files::isRegularFile);
        loadedContent = content();
        value = loader.get();
    }

    public T value() {
        return value;
    }

    /** Reads the files, so never call it on the node thread. Returns whether the value was replaced. */
    public synchronized boolean reload() {
        try {
            // Read before loading: a change in between is then found by the next call.
            byte[][] content = content();
            if (Arrays.deepEquals(content, loadedContent)) {
                rejection = null;
                return false;
            }
            value = loader.get();
            loadedContent = content;
        } catch (RuntimeException e) {
            String cause = Objects.requireNonNullElse(e.getMessage(), e.toString());
            if (!cause.equals(rejection)) {
                rejection = cause;
                listener.onRejected(files, cause);
            }
            return false;
        }
        rejection = null;
        listener.onReloaded(files);
        return true;
    }

    private byte[][] content() {
        return isRereadable ? files.stream().map(Pem::read).toArray(byte[][]::new) : new byte[0][];
    }
}
