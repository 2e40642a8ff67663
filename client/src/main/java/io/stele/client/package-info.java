/** The Java client for Stele's native protocol. Start with {@link io.stele.client.SteleClient}. */
@NullMarked
package io.stele.client;

import org.jspecify.annotations.NullMarked;
