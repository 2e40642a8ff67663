package io.stele.client;

/**
 * A completed snapshot: its length in bytes, and its revision in the header.
 *
 * @since 0.1.0
 */
public record SnapshotResult(Header header, long length) {}
