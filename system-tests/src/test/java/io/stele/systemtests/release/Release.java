package io.stele.systemtests.release;

import java.nio.file.Path;

/** The releases whose API and data {@code system-tests/record-fixtures} has recorded. */
enum Release {
    V0_1_0("0.1.0", 1),
    V0_2_0("0.2.0", 2),
    V0_3_0("0.3.0", 3),
    V0_4_0("0.4.0", 3),
    V0_5_0("0.5.0", 3),
    V0_6_0("0.6.0", 4);

    private final String version;
    private final int featureLevel;

    Release(String version, int featureLevel) {
        this.version = version;
        this.featureLevel = featureLevel;
    }

    int featureLevel() {
        return featureLevel;
    }

    Path fixture(String name) {
        return Path.of("data/releases", version, name);
    }
}
