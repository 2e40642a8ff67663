package io.stele.client.recipes;

import io.stele.client.Compare;
import io.stele.client.Op;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link Claim} writes in place of its key's deletion, if it still owns the key.
 *
 * @param ops must take the key off the claim's own lease
 * @param evidence holds once they are applied, and cannot come to hold otherwise while the claim owns its key; null if
 *     the result is not needed
 * @param copy written with them, or just before them if one request cannot hold both; may be null
 */
record Settlement(List<Op> ops, @Nullable Compare evidence, Op.@Nullable Put copy) {
    Settlement(List<Op> ops, @Nullable Compare evidence) {
        this(ops, evidence, null);
    }
}
