/**
 * The MVCC key space and its leases: the trees, the chain of a key's versions, puts and deletions, and the encoding of
 * replies. Start at {@code KeySpace}. The packages {@code range}, {@code txn} and {@code history} are built on it.
 */
package io.stele.machine.kv;
