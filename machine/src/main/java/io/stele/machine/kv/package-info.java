/** The MVCC key space: puts, ranges, transactions, history and compaction. */
package io.stele.machine.kv;
