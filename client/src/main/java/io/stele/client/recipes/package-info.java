/** Coordination on top of keys and leases: locks, elections, discovery, caches, queues and barriers. */
package io.stele.client.recipes;
