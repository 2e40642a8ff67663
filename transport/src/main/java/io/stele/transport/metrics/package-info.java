/** A writer for Prometheus' text format that the node thread can use without allocating. */
package io.stele.transport.metrics;
