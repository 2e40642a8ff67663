package io.stele.simulator.planted;

import static org.junit.jupiter.api.Assertions.assertNull;

import io.stele.node.Node;
import io.stele.simulator.cluster.PausedReaderScript;
import io.stele.simulator.cluster.Profile;
import java.lang.reflect.Field;
import java.util.Collection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A store that reuses a freed extent before its readers have left. They then report damage that no disk has. */
@Tag("slow")
class PlantedExtentBugsTest {
    private static final int SEEDS_MAX = 20;

    @ParameterizedTest
    @EnumSource
    void shouldFindThatAReaderUsesAFreedExtent(PausedReaderScript.Read read) {
        Search.in(read.name(), Profile.SCRIPTED.seeds().limit(SEEDS_MAX), "trust")
                .assertFound(seed -> {
                    assertNull(
                            PausedReaderScript.run(seed, read, node -> {}).violation(),
                            "seed " + seed + " without the bug");
                    return PausedReaderScript.run(seed, read, PlantedExtentBugsTest::forgetReaders);
                });
    }

    private static void forgetReaders(Node node) {
        Object grace = field(node.store().sharedExtents(), "grace");
        ((Collection<?>) field(grace, "permanent")).clear();
        ((Collection<?>) field(grace, "temporary")).clear();
    }

    /** The product has no way to ignore a reader. */
    private static Object field(Object owner, String name) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot plant the bug", e);
        }
    }
}
