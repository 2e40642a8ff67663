package io.stele.admin.lifecycle.rules;

import java.util.List;

/**
 * A member's place in the replicated stop queue.
 *
 * @param isPending whether its request has yet to be committed
 * @param ahead the IDs of the members that asked earlier, and may stop at any moment
 * @param behind those that asked later, and wait for this member
 */
public record StopPlace(boolean isPending, List<Long> ahead, List<Long> behind) {
    public static final StopPlace PENDING = new StopPlace(true, List.of(), List.of());

    /** The member is alone in the queue, or there is no queue, so only the survey counts. */
    public static final StopPlace ALONE = new StopPlace(false, List.of(), List.of());

    public StopPlace {
        ahead = List.copyOf(ahead);
        behind = List.copyOf(behind);
    }
}
