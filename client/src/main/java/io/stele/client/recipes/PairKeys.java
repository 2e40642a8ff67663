package io.stele.client.recipes;

import io.stele.client.Bytes;
import java.util.AbstractSet;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NavigableSet;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** The keys of a {@link PairMap}. */
final class PairKeys extends AbstractSet<Bytes> implements NavigableSet<Bytes> {
    private final PairMap<?> map;

    PairKeys(PairMap<?> map) {
        this.map = map;
    }

    @Override
    public Iterator<Bytes> iterator() {
        return map.keys();
    }

    @Override
    public int size() {
        return map.size();
    }

    @Override
    public boolean contains(Object key) {
        return map.containsKey(key);
    }

    @Override
    public @Nullable Comparator<Bytes> comparator() {
        return map.comparator();
    }

    @Override
    public @Nullable Bytes lower(Bytes key) {
        return map.lowerKey(key);
    }

    @Override
    public @Nullable Bytes floor(Bytes key) {
        return map.floorKey(key);
    }

    @Override
    public @Nullable Bytes ceiling(Bytes key) {
        return map.ceilingKey(key);
    }

    @Override
    public @Nullable Bytes higher(Bytes key) {
        return map.higherKey(key);
    }

    @Override
    public Bytes first() {
        return map.firstKey();
    }

    @Override
    public Bytes last() {
        return map.lastKey();
    }

    @Override
    public Bytes pollFirst() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Bytes pollLast() {
        throw new UnsupportedOperationException();
    }

    @Override
    public NavigableSet<Bytes> descendingSet() {
        return map.descendingKeySet();
    }

    @Override
    public Iterator<Bytes> descendingIterator() {
        return descendingSet().iterator();
    }

    @Override
    public NavigableSet<Bytes> subSet(Bytes start, boolean hasStart, Bytes end, boolean hasEnd) {
        return map.subMap(start, hasStart, end, hasEnd).navigableKeySet();
    }

    @Override
    public SortedSet<Bytes> subSet(Bytes start, Bytes end) {
        return subSet(start, true, end, false);
    }

    @Override
    public NavigableSet<Bytes> headSet(Bytes end, boolean hasEnd) {
        return map.headMap(end, hasEnd).navigableKeySet();
    }

    @Override
    public SortedSet<Bytes> headSet(Bytes end) {
        return headSet(end, false);
    }

    @Override
    public NavigableSet<Bytes> tailSet(Bytes start, boolean hasStart) {
        return map.tailMap(start, hasStart).navigableKeySet();
    }

    @Override
    public SortedSet<Bytes> tailSet(Bytes start) {
        return tailSet(start, true);
    }
}
