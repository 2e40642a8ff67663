/** Publishes a client's metrics to Micrometer. */
@NullMarked
package io.stele.client.metrics;

import org.jspecify.annotations.NullMarked;
