package io.stele.client;

import java.util.Map;

/**
 * The result of {@link KvClient#getAll}.
 *
 * @param revision the revision at which all keys were read; watch from the next one to miss no change
 * @param pairs the pairs by key, in the order of the request, without the keys that do not exist
 */
public record GetAllResult(Header header, long revision, Map<Bytes, KeyValue> pairs) {}
