package io.stele.transport.tls;

import java.nio.file.Path;
import java.util.List;

/** Is told when watched files have changed. Called on the thread that noticed the change. */
@FunctionalInterface
public interface ReloadListener {
    /** The files cannot be used, and their previous content stays in use. Called once for each cause. */
    void onRejected(List<Path> files, String cause);

    /** The new content of the files is in use. */
    default void onReloaded(List<Path> files) {}
}
