/**
 * Keeps connections to the right members open, and sends requests on them. Start with {@link
 * io.stele.client.internal.connection.Connections}.
 */
@NullMarked
package io.stele.client.internal.connection;

import org.jspecify.annotations.NullMarked;
