/** The key-value calls, their namespaces, and those that take several requests, such as an atomic update. */
@NullMarked
package io.stele.client.internal.kv;

import org.jspecify.annotations.NullMarked;
