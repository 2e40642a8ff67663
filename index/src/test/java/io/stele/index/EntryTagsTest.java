package io.stele.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EntryTagsTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5, 1000})
    void shouldNeverReviveATagWhenKeysCollide(int fingerprintCount) {
        Random random = new Random(fingerprintCount);
        EntryTags tags = new EntryTags(new UnsafeBuffer(new byte[32 * Long.BYTES]));
        long[] hashes = random.longs(80)
                .map(window -> (window << Integer.SIZE) | random.nextInt(fingerprintCount))
                .toArray();
        long[] issued = new long[hashes.length];
        long[] outdated = new long[hashes.length];
        for (int step = 0; step < 5000; step++) {
            int changed = random.nextInt(hashes.length);
            outdated[changed] = issued[changed];
            if (random.nextInt(3) == 0) {
                tags.revoke(hashes[changed]);
            } else {
                issued[changed] = tags.issue(hashes[changed]);
                assertEquals(issued[changed], tags.find(hashes[changed]));
            }
            for (int key = 0; key < hashes.length; key++) {
                if (outdated[key] != EntryTags.NONE) {
                    assertNotEquals(outdated[key], tags.find(hashes[key]));
                }
            }
        }
    }
}
