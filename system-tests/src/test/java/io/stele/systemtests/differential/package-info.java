/** Compares every RPC, with and without a quorum, with etcd's recorded responses. */
package io.stele.systemtests.differential;
