/** Both ends of client connections on Netty: listeners, TLS handshakes, limits, and the queues to the node. */
package io.stele.transport.client;
