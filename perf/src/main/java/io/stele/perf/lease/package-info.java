/** Lease throughput, and a check of every expiry time. */
package io.stele.perf.lease;
