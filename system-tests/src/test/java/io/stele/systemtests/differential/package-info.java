/** Compares Stele with etcd: every RPC with etcd's recorded responses, and random requests with a running etcd. */
package io.stele.systemtests.differential;
