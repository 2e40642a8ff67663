/**
 * The client link on sockets: listeners, TLS handshakes, native and in-process connections, and the queues to the node.
 *
 * <ul>
 *   <li>No SBE groups. A group holds at most 65,534 items and its count must be known in advance. A list is instead a
 *       count, patched afterwards, followed by that many messages. This costs 8 bytes per item. Nested transactions and
 *       long replies become one structure that can be split between any two messages ({@code ReplySplitter}, {@code
 *       MessageSequence}).
 *   <li>The transport checks structure and the node checks meaning. {@code RequestFrame} verifies every length, so the
 *       state machine decodes without checks. An empty key gets an error reply; a bad length closes the connection.
 *   <li>Replies go into one pooled buffer per connection. A ring would add a copy and limit a reply to an eighth of its
 *       capacity.
 *   <li>Slow readers share a dynamic limit. A connection may queue as many bytes as remain free overall, so slow
 *       readers cannot starve the others.
 *   <li>On few cores the node thread drives the sockets ({@code --io-threads 0}). There a thread hand-off costs
 *       more than the work, and spinning takes the core from the thread being waited for.
 * </ul>
 */
package io.stele.transport.server.connection;
