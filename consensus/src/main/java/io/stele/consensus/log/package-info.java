/** The Raft log: the entries in the WAL, followed by those that are not written yet. */
package io.stele.consensus.log;
