package io.stele.node.watch;

import io.stele.machine.auth.Principal;
import io.stele.machine.index.Selection;
import io.stele.transport.server.limit.ClientBudget;

/**
 * What a client asks to watch.
 *
 * @param watchId the ID that the client chose, or 0 to have one assigned
 * @param startRevision the first revision to deliver, or 0 for the next change
 * @param key the first key of the range
 * @param rangeEnd empty for the single key, and one zero byte for a range without end
 * @param options which events to deliver, and with what
 * @param selection the label selector that pairs must match; null to watch every key of the range
 * @param owner the user whose read permission the watch depends on
 * @param quota the quota that the watch counts against
 * @param holder the account of the connection, which pays for the watch
 */
@SuppressWarnings("ArrayRecordComponent") // the watcher takes the arrays over, and these values are never compared
public record NewWatch(
        long watchId,
        long startRevision,
        byte[] key,
        byte[] rangeEnd,
        WatchOptions options,
        Selection selection,
        Principal owner,
        WatchQuota quota,
        ClientBudget.Holder holder) {}
