package io.stele.client.recipes;

import io.stele.client.Bytes;
import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A range of a {@link PairTree} as an immutable map. Positions count from the map's first key, in its own direction.
 */
final class PairMap<V> extends AbstractMap<Bytes, V> implements NavigableMap<Bytes, V> {
    private final PairTree tree;
    private final Function<CachedPair, V> toValue;
    private final int from;
    private final int to;
    private final boolean isDescending;

    private PairMap(PairTree tree, Function<CachedPair, V> toValue, int from, int to, boolean isDescending) {
        this.tree = tree;
        this.toValue = toValue;
        this.from = from;
        this.to = to;
        this.isDescending = isDescending;
    }

    static <V> NavigableMap<Bytes, V> of(PairTree tree, Function<CachedPair, V> toValue) {
        return Collections.unmodifiableNavigableMap(new PairMap<>(tree, toValue, 0, tree.size, false));
    }

    /** The number of keys before this one, or up to and including it. */
    private int before(Bytes key, boolean isIncluded) {
        int count = isDescending ? to - tree.rank(key, !isIncluded) : tree.rank(key, isIncluded) - from;
        return Math.max(0, Math.min(size(), count));
    }

    private @Nullable CachedPair at(int position) {
        return position < 0 || position >= size() ? null : tree.at(isDescending ? to - 1 - position : from + position);
    }

    private @Nullable Bytes keyAt(int position) {
        CachedPair pair = at(position);
        return pair == null ? null : pair.key;
    }

    private @Nullable Entry<Bytes, V> entryAt(int position) {
        CachedPair pair = at(position);
        return pair == null ? null : Map.entry(pair.key, toValue.apply(pair));
    }

    private PairMap<V> slice(int start, int end) {
        int first = isDescending ? to - end : from + start;
        return new PairMap<>(tree, toValue, first, first + Math.max(0, end - start), isDescending);
    }

    Iterator<Bytes> keys() {
        return IntStream.range(0, size()).mapToObj(this::keyAt).iterator();
    }

    @Override
    public Set<Entry<Bytes, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<Bytes, V>> iterator() {
                return IntStream.range(0, size())
                        .mapToObj(PairMap.this::entryAt)
                        .iterator();
            }

            @Override
            public Spliterator<Entry<Bytes, V>> spliterator() {
                return Spliterators.spliterator(this, Spliterator.ORDERED | Spliterator.DISTINCT);
            }

            @Override
            public int size() {
                return to - from;
            }
        };
    }

    @Override
    public Collection<V> values() {
        return new AbstractList<>() {
            @Override
            public V get(int position) {
                return toValue.apply(Objects.requireNonNull(at(Objects.checkIndex(position, size()))));
            }

            @Override
            public int size() {
                return to - from;
            }
        };
    }

    @Override
    public NavigableMap<Bytes, V> subMap(Bytes start, boolean hasStart, Bytes end, boolean hasEnd) {
        if (isDescending ? start.compareTo(end) < 0 : start.compareTo(end) > 0) {
            throw new IllegalArgumentException("the range from " + start + " to " + end + " ends before its start");
        }
        return slice(before(start, !hasStart), before(end, hasEnd));
    }

    @Override
    public SortedMap<Bytes, V> subMap(Bytes start, Bytes end) {
        return subMap(start, true, end, false);
    }

    @Override
    public NavigableMap<Bytes, V> headMap(Bytes end, boolean hasEnd) {
        return slice(0, before(end, hasEnd));
    }

    @Override
    public SortedMap<Bytes, V> headMap(Bytes end) {
        return headMap(end, false);
    }

    @Override
    public NavigableMap<Bytes, V> tailMap(Bytes start, boolean hasStart) {
        return slice(before(start, !hasStart), size());
    }

    @Override
    public SortedMap<Bytes, V> tailMap(Bytes start) {
        return tailMap(start, true);
    }

    @Override
    public NavigableMap<Bytes, V> descendingMap() {
        return new PairMap<>(tree, toValue, from, to, !isDescending);
    }

    @Override
    public int size() {
        return to - from;
    }

    @Override
    public boolean containsKey(Object key) {
        return key.equals(ceilingKey((Bytes) key));
    }

    @Override
    public @Nullable V get(Object key) {
        return containsKey(key) ? toValue.apply(tree.find((Bytes) key)) : null;
    }

    @Override
    public @Nullable Comparator<Bytes> comparator() {
        return isDescending ? Comparator.reverseOrder() : null;
    }

    @Override
    public @Nullable Entry<Bytes, V> lowerEntry(Bytes key) {
        return entryAt(before(key, false) - 1);
    }

    @Override
    public @Nullable Bytes lowerKey(Bytes key) {
        return keyAt(before(key, false) - 1);
    }

    @Override
    public @Nullable Entry<Bytes, V> floorEntry(Bytes key) {
        return entryAt(before(key, true) - 1);
    }

    @Override
    public @Nullable Bytes floorKey(Bytes key) {
        return keyAt(before(key, true) - 1);
    }

    @Override
    public @Nullable Entry<Bytes, V> ceilingEntry(Bytes key) {
        return entryAt(before(key, false));
    }

    @Override
    public @Nullable Bytes ceilingKey(Bytes key) {
        return keyAt(before(key, false));
    }

    @Override
    public @Nullable Entry<Bytes, V> higherEntry(Bytes key) {
        return entryAt(before(key, true));
    }

    @Override
    public @Nullable Bytes higherKey(Bytes key) {
        return keyAt(before(key, true));
    }

    @Override
    public @Nullable Entry<Bytes, V> firstEntry() {
        return entryAt(0);
    }

    @Override
    public @Nullable Entry<Bytes, V> lastEntry() {
        return entryAt(size() - 1);
    }

    @Override
    public Bytes firstKey() {
        return Optional.ofNullable(keyAt(0)).orElseThrow();
    }

    @Override
    public Bytes lastKey() {
        return Optional.ofNullable(keyAt(size() - 1)).orElseThrow();
    }

    @Override
    public Entry<Bytes, V> pollFirstEntry() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Entry<Bytes, V> pollLastEntry() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Set<Bytes> keySet() {
        return navigableKeySet();
    }

    @Override
    public NavigableSet<Bytes> navigableKeySet() {
        return new PairKeys(this);
    }

    @Override
    public NavigableSet<Bytes> descendingKeySet() {
        return descendingMap().navigableKeySet();
    }
}
