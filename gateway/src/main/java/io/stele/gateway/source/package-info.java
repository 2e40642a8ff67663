/** A gRPC client that reads a running etcd for {@code stele import-etcd}. */
package io.stele.gateway.source;
