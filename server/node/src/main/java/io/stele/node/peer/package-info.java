/** Encodes and decodes Raft messages as peer frames. */
package io.stele.node.peer;
