package io.stele.gateway.fuzz;

import io.stele.harness.ParserFuzz;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Gives each fuzz target its seeds, and seeded mutations of them. */
class FuzzReplayTest {
    private static final int MUTATIONS = 400;

    static List<String> names() {
        return Fuzzer.NAMES;
    }

    @ParameterizedTest
    @MethodSource("names")
    @Tag("slow")
    void shouldSurvive(String name, @TempDir Path directory) throws IOException {
        SplittableRandom random = new SplittableRandom(name.hashCode());
        try (FuzzTarget target = Fuzzer.open(name, directory)) {
            List<byte[]> seeds = target.seeds();
            for (int i = 0; i < seeds.size() + MUTATIONS; i++) {
                byte[] input = i < seeds.size() ? seeds.get(i) : ParserFuzz.mutate(seeds.get(i % seeds.size()), random);
                try {
                    target.accept(input);
                } catch (IOException | RuntimeException | AssertionError e) {
                    throw new AssertionError(
                            name + " failed on " + HexFormat.of().formatHex(input), e);
                }
            }
        }
    }
}
