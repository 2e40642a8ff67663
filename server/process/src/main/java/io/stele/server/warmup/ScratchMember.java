package io.stele.server.warmup;

import io.stele.node.Node;
import io.stele.server.node.agent.FailStop;
import io.stele.settings.ServerConfig;
import io.stele.transport.server.connection.NettyClientLink;

/**
 * A running member of a {@link ScratchCluster}.
 *
 * @param stop closes it without a leadership transfer or a checkpoint
 */
public record ScratchMember(Node node, NettyClientLink link, int clientPort, AutoCloseable stop) {
    /** Starts a member with its client ports closed, and does not wait for a leader. */
    public interface Launcher {
        ScratchMember launch(ServerConfig config, FailStop failStop);
    }
}
