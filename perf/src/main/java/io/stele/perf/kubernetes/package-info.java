/** The store workload of a Kubernetes API server, with its lists and watches verified. */
package io.stele.perf.kubernetes;
