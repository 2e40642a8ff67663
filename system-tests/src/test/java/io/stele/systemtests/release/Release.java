package io.stele.systemtests.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** The releases whose data {@code system-tests/record-fixtures} has recorded. */
enum Release {
    V0_1_0("0.1.0", 1),
    V0_2_0("0.2.0", 2),
    V0_3_0("0.3.0", 3),
    V0_4_0("0.4.0", 3),
    V0_5_0("0.5.0", 3),
    V0_6_0("0.6.0", 4),
    V0_7_0("0.7.0", 5),
    V0_8_0("0.8.0", 5),
    V0_9_0("0.9.0", 6),
    V0_10_0("0.10.0", 7);

    private final String version;
    private final int featureLevel;

    Release(String version, int featureLevel) {
        this.version = version;
        this.featureLevel = featureLevel;
    }

    String version() {
        return version;
    }

    int featureLevel() {
        return featureLevel;
    }

    void unpack(String archive, Path directory) throws IOException {
        try (ZipFile zip = new ZipFile(fixture(archive).toFile())) {
            for (ZipEntry entry :
                    zip.stream().filter(each -> !each.isDirectory()).toList()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip.getInputStream(entry), file);
            }
        }
    }

    Path fixture(String name) {
        return Path.of("data/releases", version, name);
    }
}
