package io.stele.simulator;

import io.stele.index.KeyIndex;
import io.stele.storage.file.FileStore;
import io.stele.transport.server.ClientLink;

/**
 * Hooks between the node and its environment, where tests plant bugs that the checks must find. Other runs use {@link
 * #NO_BUGS}.
 */
public interface Ports {
    Ports NO_BUGS = new Ports() {};

    /** The files of one node process; {@code bootNumber} counts the processes from 1. */
    default FileStore files(FileStore files, int bootNumber) {
        return files;
    }

    default ClientLink clients(ClientLink link) {
        return link;
    }

    default KeyIndex index(KeyIndex index) {
        return index;
    }

    /** Changes the disk after a crash, before the next start. */
    default void afterCrash(io.stele.storage.file.sim.SimDisk disk) {}
}
