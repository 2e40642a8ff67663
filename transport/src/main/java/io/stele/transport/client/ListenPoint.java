package io.stele.transport.client;

import java.net.InetSocketAddress;
import java.util.List;

/**
 * Where a link listens, and what is spoken there.
 *
 * @param address port 0: any free one
 * @param use what the port is for
 * @param protocols the protocols served beside the native one
 */
record ListenPoint(InetSocketAddress address, PortUse use, List<PortProtocol> protocols) {}
