/** Keeps watches alive across connections, and delivers their events. */
@NullMarked
package io.stele.client.internal.watch;

import org.jspecify.annotations.NullMarked;
