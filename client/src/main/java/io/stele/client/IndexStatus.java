package io.stele.client;

/**
 * A label index and its progress.
 *
 * @param isReady false while existing keys are being added; queries are then correct, but scan
 * @param keyCount the number of keys under the prefix
 * @param indexedCount how many of them are indexed
 * @param unparsableCount how many indexed keys have no labels because their value cannot be parsed
 * @param readyRevision the first revision at which queries use the index; 0 until it is ready
 */
public record IndexStatus(
        IndexDefinition definition,
        boolean isReady,
        long keyCount,
        long indexedCount,
        long unparsableCount,
        long readyRevision) {}
