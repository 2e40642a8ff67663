package io.stele.systemtests.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.systemtests.SmallNode;
import io.stele.testkit.EmbeddedStele;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class LeaseRunTest {
    /** A busy machine delays expiries, so {@code LeaseClusterTest} checks their lateness, on a simulated clock. */
    private static final long ANY_MS = 60_000;

    @ParameterizedTest
    @ValueSource(strings = {"stele", "etcd"})
    void shouldSeeEveryLeaseEndAndNoneEarly(String protocol, @TempDir Path directory) {
        try (EmbeddedStele server = SmallNode.start(directory)) {
            BenchOutput output = BenchOutput.of(
                    "lease --leases=200 --ttl=10 --connections=2 --in-flight=64 --duration=1s --context=none"
                            + " --election-timeout=" + ANY_MS + " --target=" + protocol + " --endpoints="
                            + SmallNode.address(server));

            output.assertHas("200 of 10 s, each with a key");
            output.assertHas("none ended before its time");
            assertEquals(200, output.count("ended"));
            assertTrue(output.count("kept alive") > 0);
        }
    }
}
