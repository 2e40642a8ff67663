/** The Java client for Stele's native protocol. Start with {@link io.stele.client.SteleClient}. */
package io.stele.client;
