package io.stele.node.recovery;

import io.stele.storage.file.FileStore;
import java.util.List;

/**
 * An empty file that makes the next start of a rolled-back sole voter set its data aside. Release 0.10.0 wrote it on
 * the operator's command. Earlier releases wrote theirs unasked, so it counts only if a start has begun to follow it.
 */
public final class LegacySetAsideRequest {
    private static final String ON_COMMAND = "set-aside-request";
    public static final List<String> FILES = List.of(ON_COMMAND, "forked");

    private LegacySetAsideRequest() {}

    /** A later recovery cancels the request. */
    public static boolean isDue(FileStore files, boolean isFenced, boolean recovers) {
        return isFenced ? FILES.stream().anyMatch(files::exists) : files.exists(ON_COMMAND) && !recovers;
    }
}
