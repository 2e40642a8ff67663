package io.stele.client.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ShardPlanTest {
    @Test
    void shouldSpreadEvenlyMoveTheFewestAndNotChangeWhileItIsFollowed() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            SortedSet<String> instances = new TreeSet<>();
            random.ints(1 + random.nextInt(6), 0, 7).forEach(number -> instances.add("i" + number));
            List<String> owners = new ArrayList<>();
            random.ints(1 + random.nextInt(20), -1, 7).forEach(number -> owners.add(number < 0 ? null : "i" + number));
            List<String> plan = ShardPlan.of(instances, owners);
            String subject = "seed " + seed + ": " + owners + " to " + plan;

            int share = owners.size() / instances.size();
            long keepable = 0;
            long aboveShare = 0;
            for (String instance : instances) {
                int planned = Collections.frequency(plan, instance);
                assertTrue(planned == share || planned == share + 1, subject);
                keepable += Math.min(share, Collections.frequency(owners, instance));
                aboveShare += Collections.frequency(owners, instance) > share ? 1 : 0;
            }
            assertTrue(instances.containsAll(plan), subject);
            assertEquals(
                    keepable + Math.min(aboveShare, owners.size() % instances.size()),
                    IntStream.range(0, plan.size())
                            .filter(shard -> plan.get(shard).equals(owners.get(shard)))
                            .count(),
                    subject);
            while (!owners.equals(plan)) {
                int shard = random.nextInt(owners.size());
                boolean isTaken = owners.get(shard) == null || Objects.equals(owners.get(shard), plan.get(shard));
                owners.set(shard, isTaken ? plan.get(shard) : null);
                assertEquals(plan, ShardPlan.of(instances, owners), subject);
            }
        }
    }

    @Test
    void shouldMoveOnlyADeclinedShardAndRetryOneThatAllHaveDeclined() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            SortedSet<String> instances = new TreeSet<>();
            random.ints(1 + random.nextInt(6), 0, 7).forEach(number -> instances.add("i" + number));
            List<String> owners = ShardPlan.of(instances, Collections.nCopies(1 + random.nextInt(20), null));
            List<String> before = List.copyOf(owners);
            int shard = random.nextInt(owners.size());
            List<Set<String>> decliners = new ArrayList<>(Collections.nCopies(owners.size(), Set.of()));
            Set<String> failed = new TreeSet<>();
            decliners.set(shard, failed);
            String subject = "seed " + seed;

            while (failed.add(owners.get(shard))) {
                List<String> plan = ShardPlan.of(instances, owners, decliners);
                for (int other = 0; other < plan.size(); other++) {
                    assertTrue(other == shard || plan.get(other).equals(before.get(other)), subject);
                }
                owners.set(shard, null);
                assertEquals(plan, ShardPlan.of(instances, owners, decliners), subject);
                owners.set(shard, plan.get(shard));
                assertEquals(plan, ShardPlan.of(instances, owners, decliners), subject);
            }
            assertEquals(instances, failed, subject);
        }
    }

    @Test
    void shouldPlanNoOwnerWithoutInstances() {
        assertEquals(Arrays.asList(null, null), ShardPlan.of(new TreeSet<>(), Arrays.asList("gone", null)));
    }
}
