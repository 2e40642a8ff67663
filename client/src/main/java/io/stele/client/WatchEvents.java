package io.stele.client;

import java.util.List;

/**
 * A batch of events in revision order. A revision spans batches only with {@link WatchOptions#withFragments}.
 *
 * @param header its revision is that of the last event
 * @param events empty only in the batch that ends a fragmented revision
 * @param isFragment whether more events of the last revision follow
 */
public record WatchEvents(Header header, List<WatchEvent> events, boolean isFragment) {}
