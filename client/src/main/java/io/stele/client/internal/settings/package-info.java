/** What an application has configured: endpoints, TLS, limits, listeners and shared threads. */
@NullMarked
package io.stele.client.internal.settings;

import org.jspecify.annotations.NullMarked;
