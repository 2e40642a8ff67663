/** Publishes a client's metrics to Micrometer. */
package io.stele.client.metrics;
