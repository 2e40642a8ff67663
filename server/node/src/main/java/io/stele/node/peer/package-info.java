/**
 * A member's links to the other members: their addresses and versions, and the encoding of Raft's messages. Start at
 * {@code PeerRegistry}. Whether a peer's data belongs to this timeline is decided in {@code recovery}.
 */
package io.stele.node.peer;
