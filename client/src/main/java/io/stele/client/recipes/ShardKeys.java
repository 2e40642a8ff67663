package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.KeyValue;
import java.util.Collection;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The keys of {@link Shards} at one revision.
 *
 * <pre>
 *   NAME/instances/ID          the {@link Registration} of an instance; its value is that instance's number of shards
 *   NAME/shards/7/LEASE-of-8   a key of the latch of shard 7 of 8; its value is the ID
 *   NAME/shards/7/LEASE        the same, by release 0.10.0
 *   NAME/declined/7/ID         that instance has failed to start on shard 7: see {@link DeclinedShards}
 * </pre>
 */
record ShardKeys(String name, NavigableMap<Bytes, KeyValue> pairs) {
    private static final String OF = "-of-";

    static String instances(String name) {
        return name + "/instances";
    }

    static String latch(String name, int shard) {
        return name + "/shards/" + shard;
    }

    static String declines(String name, int shard) {
        return name + "/declined/" + shard;
    }

    static String latchKeySuffix(int count) {
        return OF + count;
    }

    /** The number of shards of the oldest instance. */
    Optional<String> validCount() {
        return oldestValue(instances(name));
    }

    SortedSet<String> instancesWith(int count) {
        SortedSet<String> ids = new TreeSet<>();
        under(instances(name)).stream().filter(pair -> has(pair, count)).forEach(pair -> ids.add(lastPart(pair)));
        return ids;
    }

    /** The ID of the instance whose key is the first of the shard's latch, or null. */
    @Nullable
    String owner(int shard) {
        return oldestValue(latch(name, shard)).orElse(null);
    }

    Set<String> decliners(int shard) {
        return under(declines(name, shard)).stream().map(ShardKeys::lastPart).collect(Collectors.toSet());
    }

    boolean contains(Claim claim) {
        KeyValue pair = pairs.get(claim.key());
        return pair != null && pair.createRevision() == claim.revision();
    }

    /** The create revision of the oldest latch key that may have another number of shards than this instance. */
    long oldestOfOtherCount(String id, int count) {
        return under(name + "/shards").stream()
                .filter(pair -> !isOfCount(pair, id, count))
                .mapToLong(KeyValue::createRevision)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** A key of release 0.10.0 has the number of its instance, unless that has left or this one has replaced it. */
    private boolean isOfCount(KeyValue latchKey, String id, int count) {
        if (lastPart(latchKey).contains(OF)) {
            return lastPart(latchKey).endsWith(latchKeySuffix(count));
        }
        String holder = latchKey.value().utf8();
        KeyValue registration = pairs.get(Bytes.of(instances(name) + "/" + holder));
        return registration != null && !holder.equals(id) && has(registration, count);
    }

    private static boolean has(KeyValue registration, int count) {
        return registration.value().utf8().equals(Integer.toString(count));
    }

    private static String lastPart(KeyValue pair) {
        String key = pair.key().utf8();
        return key.substring(key.lastIndexOf('/') + 1);
    }

    private Optional<String> oldestValue(String parent) {
        return under(parent).stream()
                .min(Comparator.comparingLong(KeyValue::createRevision))
                .map(pair -> pair.value().utf8());
    }

    private Collection<KeyValue> under(String parent) {
        Bytes prefix = Bytes.of(parent + "/");
        return pairs.subMap(prefix, prefix.prefixEnd()).values();
    }
}
