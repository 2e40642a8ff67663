/** The replicated log: connects the Raft core to the WAL and its fsyncs. */
package io.stele.server.node.log;
