package io.stele.client;

import java.util.List;

/** The number of deleted keys and, if requested, the deleted pairs. */
public record DeleteResult(Header header, long deleted, List<KeyValue> previous) implements OpResult {}
