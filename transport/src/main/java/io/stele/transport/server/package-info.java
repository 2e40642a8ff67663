/**
 * The server's end of client connections, as the node sees it: {@link io.stele.transport.server.ClientLink} and what
 * passes through it. {@code connection} implements it on sockets. The client's end is {@code io.stele.transport.dial}.
 */
package io.stele.transport.server;
