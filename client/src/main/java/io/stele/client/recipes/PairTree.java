package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.KeyValue;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An immutable, weight-balanced search tree of pairs. A change copies one path, and shares the rest. */
final class PairTree {
    static final PairTree EMPTY = new PairTree();

    // The only integer parameters that keep the balance through insertions and deletions.
    private static final int WEIGHT_RATIO_MAX = 3;
    private static final int DOUBLE_ROTATION_RATIO = 2;

    final int size;

    private final CachedPair own;
    private final PairTree left;
    private final PairTree right;

    private PairTree() {
        size = 0;
        own = new CachedPair(new KeyValue(Bytes.EMPTY, Bytes.EMPTY, 0, 0, 0, 0)); // never read
        left = this;
        right = this;
    }

    private PairTree(PairTree left, CachedPair own, PairTree right) {
        this.left = left;
        this.own = own;
        this.right = right;
        size = left.size + 1 + right.size;
    }

    static PairTree of(List<KeyValue> sorted) {
        return of(sorted, 0, sorted.size());
    }

    private static PairTree of(List<KeyValue> sorted, int from, int to) {
        int middle = (from + to) >>> 1;
        return from == to
                ? EMPTY
                : new PairTree(
                        of(sorted, from, middle), new CachedPair(sorted.get(middle)), of(sorted, middle + 1, to));
    }

    /** Returns null if the key is absent. */
    @Nullable
    CachedPair find(Bytes key) {
        PairTree tree = subtree(key);
        return tree.size == 0 ? null : tree.own;
    }

    /** Returns the subtree with this key at its root, or the empty tree. */
    private PairTree subtree(Bytes key) {
        PairTree tree = this;
        while (tree.size > 0) {
            int order = key.compareTo(tree.own.key);
            if (order == 0) {
                return tree;
            }
            tree = order < 0 ? tree.left : tree.right;
        }
        return EMPTY;
    }

    /** The number of keys below this one, or up to and including it. */
    int rank(Bytes key, boolean isIncluded) {
        if (size == 0) {
            return 0;
        }
        int order = key.compareTo(own.key);
        return order > 0 || (order == 0 && isIncluded)
                ? left.size + 1 + right.rank(key, isIncluded)
                : left.rank(key, isIncluded);
    }

    CachedPair at(int index) {
        if (index == left.size) {
            return own;
        }
        return index < left.size ? left.at(index) : right.at(index - left.size - 1);
    }

    /** Passes on the pairs that the other tree does not have, in order. It skips the subtrees that the two share. */
    void forEachNotIn(PairTree other, Consumer<KeyValue> action) {
        if (size == 0) {
            return;
        }
        PairTree twin = other.subtree(own.key);
        if (!equals(twin)) {
            left.forEachNotIn(other, action);
            if (twin.size == 0 || !twin.own.pair().equals(own.pair())) {
                action.accept(own.pair());
            }
            right.forEachNotIn(other, action);
        }
    }

    PairTree with(KeyValue pair) {
        return with(new CachedPair(pair));
    }

    PairTree with(CachedPair pair) {
        if (size == 0) {
            return new PairTree(EMPTY, pair, EMPTY);
        }
        int order = pair.key.compareTo(own.key);
        if (order == 0) {
            return new PairTree(left, pair, right);
        }
        return order < 0 ? balanced(left.with(pair), own, right) : balanced(left, own, right.with(pair));
    }

    PairTree without(Bytes key) {
        if (size == 0) {
            return this;
        }
        int order = key.compareTo(own.key);
        if (order != 0) {
            return order < 0 ? balanced(left.without(key), own, right) : balanced(left, own, right.without(key));
        }
        if (right.size == 0) {
            return left;
        }
        CachedPair next = right.at(0);
        return balanced(left, next, right.without(next.key));
    }

    private int weight() {
        return size + 1;
    }

    private static PairTree balanced(PairTree low, CachedPair pair, PairTree high) {
        if (high.weight() > WEIGHT_RATIO_MAX * low.weight()) {
            PairTree inner = high.left;
            return inner.weight() < DOUBLE_ROTATION_RATIO * high.right.weight()
                    ? new PairTree(new PairTree(low, pair, inner), high.own, high.right)
                    : new PairTree(
                            new PairTree(low, pair, inner.left),
                            inner.own,
                            new PairTree(inner.right, high.own, high.right));
        }
        if (low.weight() > WEIGHT_RATIO_MAX * high.weight()) {
            PairTree inner = low.right;
            return inner.weight() < DOUBLE_ROTATION_RATIO * low.left.weight()
                    ? new PairTree(low.left, low.own, new PairTree(inner, pair, high))
                    : new PairTree(
                            new PairTree(low.left, low.own, inner.left),
                            inner.own,
                            new PairTree(inner.right, pair, high));
        }
        return new PairTree(low, pair, high);
    }
}
