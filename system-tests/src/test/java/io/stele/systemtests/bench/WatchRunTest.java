package io.stele.systemtests.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.systemtests.SmallNode;
import io.stele.testkit.EmbeddedStele;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class WatchRunTest {
    @ParameterizedTest
    @ValueSource(strings = {"stele", "etcd"})
    void shouldVerifyTheEventsOfARealServer(String protocol, @TempDir Path directory) {
        try (EmbeddedStele server = SmallNode.start(directory)) {
            BenchOutput output = BenchOutput.of(
                    "watch --watchers=20 --key-watchers=10 --connections=3 --rate=100 --duration=2s --keys=5"
                            + " --value-size=64 --behind=300 --stall-connections=1 --stall=1s --stall-every=2s"
                            + " --context=none --target=" + protocol + " --endpoints=" + SmallNode.address(server));

            output.assertHas("once and in order");
            assertEquals(502, output.count("acknowledged"));
            assertEquals(300, output.count("caught up"));
        }
    }
}
