package io.stele.perf.labels;

import java.time.Duration;

/**
 * The sizes of a label benchmark.
 *
 * @param objects how many objects Stele and etcd are compared with; a multiple of {@link #OBJECTS_STEP}
 * @param largeObjects how many the second Stele node has; likewise
 * @param puts the puts of one round
 * @param duration the length of one round of queries
 */
public record LabelsPlan(int objects, int largeObjects, int valueSize, int puts, int rounds, Duration duration) {
    public static final int OBJECTS_STEP = LabelledObjects.BLOCK;
    public static final int VALUE_SIZE_MIN = 256;
}
