package io.stele.simulator.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.stele.protocol.ApiError;
import io.stele.simulator.message.SimLabels;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Which label indexes existed after each command. How far an index is built must not show in any result. */
final class IndexModel {
    /** Prefixes by name, from each command on. */
    private final TreeMap<Long, Map<String, String>> definitionsByCommand = new TreeMap<>(Map.of(0L, Map.of()));

    private final KeyModel keys;

    IndexModel(KeyModel keys) {
        this.keys = keys;
    }

    /** The error that the indexes cause for a request, or null. */
    ApiError error(Op op) {
        Map<String, String> indexes = at(keys.commandHorizon);
        if (op instanceof Op.IndexCreate create) {
            if (indexes.containsKey(create.name())) {
                return ApiError.INDEX_EXISTS;
            }
            boolean overlaps = indexes.values().stream()
                    .anyMatch(prefix -> prefix.startsWith(create.prefix())
                            || create.prefix().startsWith(prefix));
            return overlaps ? ApiError.INDEX_OVERLAPS : null;
        }
        if (op instanceof Op.IndexDrop drop) {
            return indexes.containsKey(drop.name()) ? null : ApiError.INDEX_NOT_FOUND;
        }
        return op instanceof Op.Select select
                        && !covers(select.range().key(), select.range().end(), keys.commandHorizon)
                ? ApiError.RANGE_NOT_INDEXED
                : null;
    }

    /** For ranges with an end, and prefixes whose last byte is below 255. */
    boolean covers(byte[] key, byte[] end, long commandCount) {
        String first = new String(key, ISO_8859_1);
        String beyond = new String(end, ISO_8859_1);
        return at(commandCount).values().stream()
                .anyMatch(prefix ->
                        first.startsWith(prefix) && (prefix.isEmpty() || beyond.compareTo(endOf(prefix)) <= 0));
    }

    private static String endOf(String prefix) {
        int last = prefix.length() - 1;
        return prefix.substring(0, last) + (char) (prefix.charAt(last) + 1);
    }

    void create(Op.IndexCreate create) {
        change().put(create.name(), create.prefix());
    }

    void drop(Op.IndexDrop drop) {
        change().remove(drop.name());
    }

    /** A range read with a filter. */
    void select(Op.Select select, long correlationId, Reply reply) {
        Op.Range range = select.range();
        SortedMap<byte[], Version> found =
                keys.range(range.key(), range.end(), range.revision() <= 0 ? keys.horizon : range.revision());
        found.values().removeIf(version -> !SimLabels.matches(select.selector(), version.value()));
        long limit = range.pairLimit() > 0 ? range.pairLimit() : Long.MAX_VALUE;
        long pairCount = range.countOnly() ? 0 : Math.min(found.size(), limit);
        boolean more = !range.countOnly() && pairCount < found.size();
        long count = select.skipCount() && !range.countOnly() ? pairCount : found.size();
        reply.range(correlationId, keys.revision, more, pairCount, count);
        found.entrySet().stream()
                .limit(pairCount)
                .forEach(row -> reply.pair(
                        row.getKey(), range.keysOnly() ? row.getValue().withoutValue(false) : row.getValue()));
    }

    private Map<String, String> at(long commandCount) {
        return definitionsByCommand.floorEntry(commandCount).getValue();
    }

    private Map<String, String> change() {
        Map<String, String> next = new TreeMap<>(at(Long.MAX_VALUE));
        definitionsByCommand.put(keys.commandCount, next);
        return next;
    }
}
