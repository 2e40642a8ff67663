/** The replicated log: connects the Raft core to the WAL and its fsyncs. */
package io.stele.node.log;
