package io.stele.machine.cluster;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.stele.storage.page.BTree;
import io.stele.storage.page.layout.Slice;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The members that want to stop, in the order of their requests. In the {@code system} tree, unless it is empty:
 *
 * <pre>
 *   's'      for each entry: member id (8, BE) request id (8, BE)
 * </pre>
 */
public final class StopQueue {
    /** A member has one entry, and briefly another that its previous process left. */
    private static final int ENTRY_COUNT_MAX = 32;

    private static final int ENTRY_LENGTH = 2 * Long.BYTES;

    /**
     * One request to stop.
     *
     * @param requestId keeps a delayed message about an earlier request from affecting this one
     */
    public record Entry(long memberId, long requestId) {}

    private final BTree tree;
    private final UnsafeBuffer key = new UnsafeBuffer(new byte[] {'s'});
    private List<Entry> entries;

    StopQueue(BTree tree) {
        this.tree = tree;
        List<Entry> stored = new ArrayList<>();
        Slice found = new Slice();
        if (tree.get(key, 0, 1, found)) {
            for (int at = found.offset(); at < found.offset() + found.length(); at += ENTRY_LENGTH) {
                stored.add(new Entry(
                        found.buffer().getLong(at, BIG_ENDIAN), found.buffer().getLong(at + Long.BYTES, BIG_ENDIAN)));
            }
        }
        entries = List.copyOf(stored);
    }

    List<Entry> entries() {
        return entries;
    }

    /** A full queue ignores the entry, and its member asks again. */
    void add(Entry entry) {
        if (!entries.contains(entry) && entries.size() < ENTRY_COUNT_MAX) {
            List<Entry> next = new ArrayList<>(entries);
            next.add(entry);
            store(next);
        }
    }

    void removeIf(Predicate<Entry> test) {
        List<Entry> next = new ArrayList<>(entries);
        if (next.removeIf(test)) {
            store(next);
        }
    }

    DirectBuffer encode() {
        UnsafeBuffer value = new UnsafeBuffer(new byte[entries.size() * ENTRY_LENGTH]);
        for (int i = 0; i < entries.size(); i++) {
            value.putLong(i * ENTRY_LENGTH, entries.get(i).memberId(), BIG_ENDIAN);
            value.putLong(i * ENTRY_LENGTH + Long.BYTES, entries.get(i).requestId(), BIG_ENDIAN);
        }
        return value;
    }

    private void store(List<Entry> next) {
        entries = List.copyOf(next);
        if (entries.isEmpty()) {
            tree.remove(key, 0, 1);
        } else {
            tree.put(key, 0, 1, encode(), 0, entries.size() * ENTRY_LENGTH, false);
        }
    }
}
