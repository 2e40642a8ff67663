/** Checks of a cluster's guarantees: Raft safety, linearizability, watches, leases, levels and access. */
package io.stele.simulator.cluster.check;
