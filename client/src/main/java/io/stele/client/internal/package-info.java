/** Threads and futures that the client and its recipes share. Not part of the API. */
@NullMarked
package io.stele.client.internal;

import org.jspecify.annotations.NullMarked;
