package io.stele.node.watch;

import io.stele.protocol.codec.WatchFlagsDecoder;

/**
 * The options of a watch.
 *
 * @param previous whether each event includes the previous key-value pair
 * @param progressNotify whether to send periodic progress notifications
 * @param noPut whether to filter out puts
 * @param noDelete whether to filter out deletions
 * @param requireLeader whether to cancel the watch when the member has no leader
 */
public record WatchOptions(
        boolean previous, boolean progressNotify, boolean noPut, boolean noDelete, boolean requireLeader) {
    public static WatchOptions of(WatchFlagsDecoder flags) {
        return new WatchOptions(
                flags.previous(), flags.progressNotify(), flags.noPut(), flags.noDelete(), flags.requireLeader());
    }
}
