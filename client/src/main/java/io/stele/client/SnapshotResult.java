package io.stele.client;

/** A completed snapshot: its length in bytes, and its revision in the header. */
public record SnapshotResult(Header header, long length) {}
