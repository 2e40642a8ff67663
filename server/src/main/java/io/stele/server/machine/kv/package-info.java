/** The MVCC key space: puts, ranges, transactions, history and compaction. */
package io.stele.server.machine.kv;
