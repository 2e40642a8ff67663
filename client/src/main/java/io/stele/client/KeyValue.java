package io.stele.client;

/**
 * A key with its value and metadata.
 *
 * @param value empty if only keys were requested
 * @param createRevision the revision that created the key
 * @param modRevision the revision of the last put
 * @param version the number of puts since the key was created
 * @param lease the ID of the attached lease, or 0
 */
public record KeyValue(Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease) {}
