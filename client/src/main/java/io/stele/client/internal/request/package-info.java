/**
 * A request from its start to its callback: memory, the queue for capacity, deduplication, retries, logins and the
 * timeline. Start with {@link io.stele.client.internal.request.ClientCore}.
 */
@NullMarked
package io.stele.client.internal.request;

import org.jspecify.annotations.NullMarked;
