/** The load generator: key spaces, open and closed loops, and latency recording. */
package io.stele.perf.load;
