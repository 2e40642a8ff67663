package io.stele.client.recipes;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which instance is to own each shard. The instances' numbers of shards differ by at most one, and no other
 * such plan moves fewer shards.
 *
 * <p>Each instance computes the plan for itself, and may see the others in the middle of following it. So the plan
 * must stay the same when any of its shards have been released or taken. Instances of all releases must agree on it,
 * or a shard is left without an owner. Release 0.10.0 knows no declines, and so disagrees for as long as one lasts.
 *
 * <p>Rendezvous hashing would need no owners, but spreads a few shards unevenly. A plan that a leader stores would add
 * an election, and a key that outlives the service.
 */
final class ShardPlan {
    private ShardPlan() {}

    /**
     * Returns the planned owner of each shard, or nulls if there is no instance.
     *
     * @param owners the present owner of each shard, or null
     */
    static List<@Nullable String> of(SortedSet<String> instances, List<@Nullable String> owners) {
        Map<String, Integer> room = quotas(instances, owners);
        List<@Nullable String> plan = new ArrayList<>();
        for (String owner : owners) {
            boolean stays = owner != null && room.containsKey(owner) && room.merge(owner, -1, Integer::sum) >= 0;
            plan.add(stays ? owner : null);
        }
        List<String> takers = new ArrayList<>();
        room.forEach((instance, count) -> takers.addAll(Collections.nCopies(Math.max(0, count), instance)));
        for (int shard = 0, next = 0; next < takers.size(); shard++) {
            if (plan.get(shard) == null) {
                plan.set(shard, takers.get(next++));
            }
        }
        return plan;
    }

    /**
     * Like {@link #of(SortedSet, List)}, but gives no shard to an instance that has declined it, unless all have. Such
     * a shard counts as released, so that the other shards stay where they are.
     *
     * @param decliners those of each shard
     */
    static List<@Nullable String> of(
            SortedSet<String> instances, List<@Nullable String> owners, List<Set<String>> decliners) {
        List<@Nullable String> counted = new ArrayList<>();
        for (int shard = 0; shard < owners.size(); shard++) {
            counted.add(Collections.disjoint(instances, decliners.get(shard)) ? owners.get(shard) : null);
        }
        List<@Nullable String> plan = of(instances, counted);
        for (int shard = 0; shard < owners.size(); shard++) {
            if (decliners.get(shard).isEmpty()) {
                continue;
            }
            List<String> willing = new ArrayList<>(instances);
            willing.removeAll(decliners.get(shard));
            if (willing.isEmpty() || willing.size() == instances.size()) {
                continue;
            }
            if (willing.contains(owners.get(shard))) {
                plan.set(shard, owners.get(shard));
            } else if (!willing.contains(plan.get(shard))) {
                plan.set(shard, willing.get(shard % willing.size()));
            }
        }
        return plan;
    }

    /** The remainder of the division goes first to instances that have so many shards already, and then by name. */
    private static Map<String, Integer> quotas(SortedSet<String> instances, List<@Nullable String> owners) {
        Map<String, Integer> owned = new HashMap<>();
        owners.forEach(owner -> owned.merge(owner, 1, Integer::sum));
        List<String> ranked = new ArrayList<>(instances);
        ranked.sort(Comparator.comparing(name -> owned.getOrDefault(name, 0) <= owners.size() / instances.size()));
        Map<String, Integer> quotas = new TreeMap<>();
        for (int rank = 0; rank < ranked.size(); rank++) {
            int extra = rank < owners.size() % ranked.size() ? 1 : 0;
            quotas.put(ranked.get(rank), owners.size() / ranked.size() + extra);
        }
        return quotas;
    }
}
