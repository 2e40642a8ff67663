package io.stele.client;

import java.util.List;

/** The index that was created, dropped or waited for, or all indexes in the order of their names. */
public record IndexResult(Header header, List<IndexStatus> indexes) {}
