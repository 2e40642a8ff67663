/** The Raft core: a deterministic state machine without I/O, clock or threads. Start at {@code Raft}. */
package io.stele.consensus;
