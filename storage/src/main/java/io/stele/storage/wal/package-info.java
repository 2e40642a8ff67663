/** The write-ahead log, its recovery, and the superblock that holds a member's identity, term and vote. */
package io.stele.storage.wal;
