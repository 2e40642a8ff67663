package io.stele.node.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DurationsTest {
    @ParameterizedTest
    @CsvSource({"0,0", "1000000,0", "1000001,1", "2000000,1", "2000001,2", "8192000000,13", "99000000000,14"})
    void shouldCountInTheFirstBucketWhoseBoundIsNotExceeded(long ns, int bucket) {
        Durations durations = Durations.ofDisk();
        durations.record(ns);
        assertEquals(1, durations.count(bucket));
        assertEquals(ns, durations.sumNs());
    }
}
