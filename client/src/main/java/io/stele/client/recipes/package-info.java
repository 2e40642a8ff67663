/** Coordination on top of keys and leases: locks, elections, discovery, caches, queues and barriers. */
@NullMarked
package io.stele.client.recipes;

import org.jspecify.annotations.NullMarked;
