/** The load generator's clients for Stele's native protocol and for gRPC. */
package io.stele.perf.target;
