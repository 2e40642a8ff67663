package io.stele.gateway.v2;

import com.google.protobuf.ByteString;
import io.stele.gateway.mvccpb.KeyValue;
import java.nio.ByteBuffer;

/**
 * A v2 file or directory. Its value in the v3 key space:
 *
 * <pre>
 *   | 0 format | 1 action | 2 flags | 3 created index, 0: this revision | 11 expires, ms, 0: never | 19 value ... |
 * </pre>
 *
 * @param path the node's path
 * @param action the action that last wrote it
 * @param isDirectory false for a file
 * @param isRefreshed whether the last write only renewed the TTL, which watchers do not see
 * @param createdIndex the revision of its creation
 * @param modifiedIndex the revision of its last change; a directory's never changes
 * @param expiresMs the Unix time of its expiry, or 0 for never
 * @param value a file's content
 * @param lease the lease that expires it, or 0
 * @param revision the mod revision of its key
 */
record V2Node(
        KeyPath path,
        Action action,
        boolean isDirectory,
        boolean isRefreshed,
        long createdIndex,
        long modifiedIndex,
        long expiresMs,
        ByteString value,
        long lease,
        long revision) {
    private static final byte FORMAT = 1;
    private static final int DIRECTORY = 1;
    private static final int REFRESHED = 2;
    private static final int HEADER_LENGTH = 19;

    /** A node that is about to be written. {@code created} is 0 if this write creates it. */
    static V2Node of(KeyPath path, Action action, boolean isDirectory, long created, ByteString value) {
        return new V2Node(path, action, isDirectory, false, created, 0, 0, value, 0, 0);
    }

    /** A copy with an expiry. */
    V2Node expiring(long atMs, long byLease, boolean isRefresh) {
        return new V2Node(path, action, isDirectory, isRefresh, createdIndex, 0, atMs, value, byLease, 0);
    }

    /** A copy as it reads after being written at this revision. */
    V2Node written(long atRevision) {
        long created = createdIndex == 0 ? atRevision : createdIndex;
        return new V2Node(
                path, action, isDirectory, isRefreshed, created, atRevision, expiresMs, value, lease, atRevision);
    }

    static V2Node decode(KeyValue pair) {
        ByteString bytes = pair.getValue();
        if (bytes.size() < HEADER_LENGTH || bytes.byteAt(0) != FORMAT) {
            throw new IllegalArgumentException("a key under the v2 prefix does not hold a v2 node");
        }
        int flags = bytes.byteAt(2);
        ByteBuffer header = bytes.asReadOnlyByteBuffer();
        long created = header.getLong(3);
        long createdIndex = created == 0 ? pair.getModRevision() : created;
        boolean isDirectory = (flags & DIRECTORY) != 0;
        return new V2Node(
                KeyPath.ofNode(pair.getKey()),
                Action.of(bytes.byteAt(1)),
                isDirectory,
                (flags & REFRESHED) != 0,
                createdIndex,
                isDirectory ? createdIndex : pair.getModRevision(),
                header.getLong(11),
                bytes.substring(HEADER_LENGTH),
                pair.getLease(),
                pair.getModRevision());
    }

    ByteString encode() {
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_LENGTH + value.size());
        bytes.put(FORMAT).put((byte) action.code);
        bytes.put((byte) ((isDirectory ? DIRECTORY : 0) | (isRefreshed ? REFRESHED : 0)));
        bytes.putLong(createdIndex).putLong(expiresMs).put(value.asReadOnlyByteBuffer());
        return ByteString.copyFrom(bytes.flip());
    }
}
