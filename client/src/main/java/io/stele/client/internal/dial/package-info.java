/** Finds an address, and opens a connection to it: Stele's socket, etcd's gRPC, or a simulated network. */
@NullMarked
package io.stele.client.internal.dial;

import org.jspecify.annotations.NullMarked;
