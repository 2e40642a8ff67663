package io.stele.storage.page.io;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Chooses the next of the queued disk reads.
 *
 * <p>The reads of log entries start in the order in which they were requested. All others are shared in turns: each
 * client gets one read and then goes to the back, and so does each request of one client. The member's own work counts
 * as one client. So a get waits for one read of every other client, not for their backlog.
 */
final class ReadOrder {
    private final Set<Fetch> ofLog = new LinkedHashSet<>();

    /** The fetches of each owner that has any queued, both in the order of their turns. */
    private final Map<Object, Set<Fetch>> lines = new LinkedHashMap<>();

    void add(Fetch fetch, BlockRead read) {
        fetch.queued.add(read);
        (fetch.isOfLog() ? ofLog : lines.computeIfAbsent(fetch.owner, owner -> new LinkedHashSet<>())).add(fetch);
    }

    void remove(Fetch fetch) {
        Set<Fetch> line = fetch.isOfLog() ? ofLog : lines.get(fetch.owner);
        if (line != null && line.remove(fetch) && line.isEmpty()) {
            lines.remove(fetch.owner);
        }
    }

    boolean hasLine(Object owner) {
        return lines.containsKey(owner);
    }

    /** Removes the next read of a log entry; null if there is none. */
    BlockRead pollOfLog() {
        while (!ofLog.isEmpty()) {
            Fetch first = ofLog.iterator().next();
            BlockRead read = pollUnstarted(first);
            if (read != null) {
                return read;
            }
            ofLog.remove(first);
        }
        return null;
    }

    /** Removes the next read of the owner whose turn it is; null if there is none. */
    BlockRead pollInTurn() {
        BlockRead read = null;
        while (read == null && !lines.isEmpty()) {
            Object owner = lines.keySet().iterator().next();
            Set<Fetch> line = lines.remove(owner);
            while (read == null && !line.isEmpty()) {
                Fetch first = line.iterator().next();
                line.remove(first);
                read = pollUnstarted(first);
                if (!first.queued.isEmpty()) {
                    line.add(first);
                }
            }
            if (!line.isEmpty()) {
                lines.put(owner, line);
            }
        }
        return read;
    }

    /** A read that several fetches wait for starts in the earliest of their turns. */
    private static BlockRead pollUnstarted(Fetch fetch) {
        BlockRead read = fetch.queued.poll();
        while (read != null && read.isStarted) {
            read = fetch.queued.poll();
        }
        return read;
    }

    void clear() {
        ofLog.clear();
        lines.clear();
    }
}
