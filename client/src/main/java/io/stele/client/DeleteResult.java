package io.stele.client;

import java.util.List;

/**
 * The number of deleted keys and, if requested, the deleted pairs.
 *
 * @since 0.1.0
 */
public record DeleteResult(Header header, long deleted, List<KeyValue> previous) implements OpResult {}
