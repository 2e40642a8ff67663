/** The server's end of client connections: listeners, TLS handshakes, limits, and the queues to the node. */
package io.stele.transport.client;
