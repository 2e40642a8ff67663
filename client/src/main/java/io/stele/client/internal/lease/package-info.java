/** Renews leases in the background, and decides when one is lost. */
@NullMarked
package io.stele.client.internal.lease;

import org.jspecify.annotations.NullMarked;
