package io.stele.client;

/**
 * A checksum of one member's MVCC history.
 *
 * @param hash covers all uncompacted versions up to {@code hashRevision}
 * @param compactRevision hashes are comparable only if this is equal
 * @param hashRevision the last revision included
 */
public record HashKvResult(Header header, long hash, long compactRevision, long hashRevision) {}
