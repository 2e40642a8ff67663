/** Encodes requests and decodes replies, in buffers that are reused. It knows no connections and no threads. */
@NullMarked
package io.stele.client.internal.codec;

import org.jspecify.annotations.NullMarked;
