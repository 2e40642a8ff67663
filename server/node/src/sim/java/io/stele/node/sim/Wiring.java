package io.stele.node.sim;

import io.stele.index.KeyIndex;
import io.stele.node.Node;
import io.stele.storage.file.FileStore;
import io.stele.transport.peer.PeerLink;
import io.stele.transport.server.ClientLink;

/** What a driver puts between one process and its host, to observe the process or to plant a bug in it. */
public interface Wiring {
    Wiring DIRECT = new Wiring() {};

    default FileStore files(FileStore files) {
        return files;
    }

    default KeyIndex index(KeyIndex index) {
        return index;
    }

    default ClientLink clients(ClientLink link) {
        return link;
    }

    default PeerLink peers(PeerLink link) {
        return link;
    }

    /** The node has recovered, and none of its agents has started. */
    default void beforeAgents(Node node) {}
}
