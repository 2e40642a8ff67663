package io.stele.client;

/** The end of a streamed range. The fields mean the same as in {@link GetResult}. */
public record StreamResult(Header header, long count, boolean more) {}
