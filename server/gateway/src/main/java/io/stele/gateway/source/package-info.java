/** A gRPC client of a running etcd, for {@code stele import-etcd} and for discovery. */
package io.stele.gateway.source;
