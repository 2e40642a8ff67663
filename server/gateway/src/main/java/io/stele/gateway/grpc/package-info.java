/**
 * gRPC on Netty's HTTP/2 codec: messages, status trailers, deadlines, keepalive and shutdown.
 *
 * <ul>
 *   <li>A unary response of up to 16 KiB skips Netty's encoder if the windows and the socket can take it at once.
 *       {@code ResponseBatch} writes its three frames into a buffer shared with the connection's other responses, and
 *       one flush sends them all.
 *   <li>A paused stream gets no window updates, which stops its client after 1 MiB. The connection always gets them, so
 *       other streams continue.
 *   <li>Deadlines are checked twice a second. Clients enforce their own; the server only frees what a silent client has
 *       left.
 *   <li>A fault in one stream resets only that stream. A client that abandons 2,000 unanswered streams in a second is
 *       not read for the rest of it.
 *   <li>A watch stream that is behind still reads requests: 256, and one more for each response that the client takes.
 *   <li>Other streams go to the HTTP/1.1 handlers. {@code HttpStream} gives each a channel of its own, and charges it
 *       to its connection's budgets.
 * </ul>
 */
package io.stele.gateway.grpc;
