package io.stele.transport.source;

import java.nio.ByteBuffer;

/**
 * One key at the revision that is read.
 *
 * @param lease the lease's ID, or 0
 */
public record SourceKey(
        ByteBuffer key, ByteBuffer value, long createRevision, long modRevision, long version, long lease) {}
