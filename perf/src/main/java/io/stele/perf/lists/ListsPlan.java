package io.stele.perf.lists;

/**
 * A run of concurrent large lists.
 *
 * @param keys in each list
 * @param lists concurrent lists, each on its own connection
 * @param stream whether to use RangeStream instead of Range
 * @param putsPerSecond beside the lists
 * @param aloneMs for how long puts are measured before the lists start
 */
public record ListsPlan(
        String prefix, int keys, int valueLength, int lists, boolean stream, int putsPerSecond, long aloneMs) {}
