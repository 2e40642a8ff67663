package io.stele.transport.tls;

import java.nio.file.Path;
import java.util.List;

/** Receives changes of watched files, on the thread that noticed them. */
@FunctionalInterface
public interface ReloadListener {
    /** The files cannot be used, and their previous content stays in use. Called once for each cause. */
    void onRejected(List<Path> files, String cause);

    /** The new content of the files is in use. */
    default void onReloaded(List<Path> files) {}
}
