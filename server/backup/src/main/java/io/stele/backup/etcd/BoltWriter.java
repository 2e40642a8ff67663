package io.stele.backup.etcd;

import static io.stele.backup.etcd.BoltDescriptor.ELEMENT_LENGTH;
import static io.stele.backup.etcd.BoltDescriptor.PAGE_HEADER_LENGTH;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes a bbolt database from front to back, given each bucket's records in key order. It holds one leaf and one
 * branch per level, and writes each after its children.
 *
 * <p>The meta pages at the front name the root and the number of pages. So the same records are written twice: first to
 * a writer that only {@link #measuring measures}, and reads no values, then to one that knows the {@link Layout}.
 */
final class BoltWriter {
    static final int PAGE_LENGTH = 4096;

    private static final int FREE_LIST_PAGE = 2;

    /** bbolt panics when it rebalances the only child of a branch, and would not split a smaller leaf either. */
    private static final int ELEMENTS_MIN = 2;

    /** A longer value ends its leaf, so that it can be copied straight to the output. */
    private static final int STAGED_LENGTH_MAX = 32 * 1024;

    /** A record's value, which is read only if it is written. */
    interface Value {
        int length();

        void copyTo(MutableDirectBuffer into, int offset);
    }

    record Layout(long rootPage, long pageCount) {}

    /** An entry of a page: {@code number} is a leaf's value length, or a branch's child page. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Element(byte[] key, long number) {}

    /** Null while measuring. */
    private final PendingPages output;

    private final Map<String, Long> bucketRoots = new TreeMap<>();
    private final List<Element> leaf = new ArrayList<>();
    private final ExpandableArrayBuffer leafData = new ExpandableArrayBuffer();
    private final List<List<Element>> branches = new ArrayList<>();
    private int leafDataLength;
    private int leafFlags;
    private byte[] previousKey = {};
    private long pageCount = FREE_LIST_PAGE + 1;

    private BoltWriter(PendingPages output) {
        this.output = output;
    }

    static BoltWriter measuring() {
        return new BoltWriter(null);
    }

    static BoltWriter writing(Layout layout, PendingPages output) {
        for (int id = 0; id < FREE_LIST_PAGE; id++) {
            page(output, id, BoltDescriptor.TYPE_META, 0, 1).putBytes(PAGE_HEADER_LENGTH, meta(layout, id));
        }
        page(output, FREE_LIST_PAGE, BoltDescriptor.TYPE_FREE_LIST, 0, 1);
        return new BoltWriter(output);
    }

    void put(byte[] key, byte[] value) {
        put(key, new Value() {
            @Override
            public int length() {
                return value.length;
            }

            @Override
            public void copyTo(MutableDirectBuffer into, int offset) {
                into.putBytes(offset, value);
            }
        });
    }

    /** Adds a record to the current bucket. The writer keeps the key. */
    void put(byte[] key, Value value) {
        if (key.length > BoltDescriptor.KEY_LENGTH_MAX || Arrays.compareUnsigned(previousKey, key) >= 0) {
            throw new IllegalArgumentException("a key of " + key.length + " bytes is empty, too long or out of order");
        }
        previousKey = key;
        int length = leafLength();
        if (leaf.size() >= ELEMENTS_MIN
                && pages(length + ELEMENT_LENGTH + key.length + value.length()) > pages(length)) {
            writeLeaf(null);
        }
        leaf.add(new Element(key, value.length()));
        leafData.putBytes(leafDataLength, key);
        leafDataLength += key.length;
        if (value.length() > STAGED_LENGTH_MAX) {
            writeLeaf(value);
            return;
        }
        if (output != null) {
            leafData.checkLimit(leafDataLength + value.length());
            value.copyTo(leafData, leafDataLength);
        }
        leafDataLength += value.length();
    }

    /** Makes the records since the previous bucket a bucket with this ASCII name. */
    void endBucket(String name) {
        bucketRoots.put(name, endTree());
    }

    /** Writes the root bucket, which lists the others. */
    Layout finish() {
        leafFlags = BoltDescriptor.FLAG_BUCKET;
        bucketRoots.forEach((name, root) -> {
            byte[] header = new byte[BoltDescriptor.BUCKET_HEADER_LENGTH];
            new UnsafeBuffer(header).putLong(0, root, LITTLE_ENDIAN);
            put(name.getBytes(StandardCharsets.US_ASCII), header);
        });
        long root = endTree();
        return new Layout(root, pageCount);
    }

    private long endTree() {
        if (!leaf.isEmpty() || branches.isEmpty()) {
            writeLeaf(null);
        }
        int level = 0;
        for (; branches.get(level).size() > 1; level++) {
            writeBranch(level, branches.get(level));
        }
        long root = branches.get(level).get(0).number();
        branches.clear();
        previousKey = new byte[0];
        return root;
    }

    private int leafLength() {
        return PAGE_HEADER_LENGTH + leaf.size() * ELEMENT_LENGTH + leafDataLength;
    }

    /** {@code lastValue}: that of the last element, if it was not staged. */
    private void writeLeaf(Value lastValue) {
        long id = pageCount;
        int pages = pages(leafLength() + (lastValue == null ? 0 : lastValue.length()));
        pageCount += pages;
        if (output != null) {
            UnsafeBuffer page = page(output, id, BoltDescriptor.TYPE_LEAF, leaf.size(), pages);
            int at = PAGE_HEADER_LENGTH;
            int dataAt = at + leaf.size() * ELEMENT_LENGTH;
            page.putBytes(dataAt, leafData, 0, leafDataLength);
            for (Element element : leaf) {
                page.putInt(at, leafFlags, LITTLE_ENDIAN);
                page.putInt(at + BoltDescriptor.LEAF_DATA, dataAt - at, LITTLE_ENDIAN);
                page.putInt(at + BoltDescriptor.LEAF_KEY_LENGTH, element.key().length, LITTLE_ENDIAN);
                page.putInt(at + BoltDescriptor.LEAF_VALUE_LENGTH, (int) element.number(), LITTLE_ENDIAN);
                at += ELEMENT_LENGTH;
                dataAt += element.key().length + (int) element.number();
            }
            if (lastValue != null) {
                lastValue.copyTo(page, leafLength());
            }
        }
        link(0, new Element(leaf.isEmpty() ? new byte[0] : leaf.get(0).key(), id));
        leaf.clear();
        leafDataLength = 0;
    }

    /** Adds a child to a level. Two children are held back, so that the level's last branch has enough. */
    private void link(int level, Element child) {
        if (level == branches.size()) {
            branches.add(new ArrayList<>());
        }
        List<Element> children = branches.get(level);
        if (children.size() > ELEMENTS_MIN && branchLength(children) > PAGE_LENGTH) {
            writeBranch(level, children.subList(0, children.size() - 1));
        }
        children.add(child);
    }

    /** Writes these children of the level as one branch, and removes them. */
    private void writeBranch(int level, List<Element> children) {
        long id = pageCount;
        int pages = pages(branchLength(children));
        pageCount += pages;
        if (output != null) {
            UnsafeBuffer page = page(output, id, BoltDescriptor.TYPE_BRANCH, children.size(), pages);
            int at = PAGE_HEADER_LENGTH;
            int keyAt = at + children.size() * ELEMENT_LENGTH;
            for (Element child : children) {
                page.putInt(at, keyAt - at, LITTLE_ENDIAN);
                page.putInt(at + BoltDescriptor.BRANCH_KEY_LENGTH, child.key().length, LITTLE_ENDIAN);
                page.putLong(at + BoltDescriptor.BRANCH_CHILD, child.number(), LITTLE_ENDIAN);
                page.putBytes(keyAt, child.key());
                at += ELEMENT_LENGTH;
                keyAt += child.key().length;
            }
        }
        Element branch = new Element(children.get(0).key(), id);
        children.clear();
        link(level + 1, branch);
    }

    private static int branchLength(List<Element> children) {
        int length = PAGE_HEADER_LENGTH;
        for (Element child : children) {
            length += ELEMENT_LENGTH + child.key().length;
        }
        return length;
    }

    private static int pages(int length) {
        return (length + PAGE_LENGTH - 1) / PAGE_LENGTH;
    }

    private static UnsafeBuffer page(PendingPages output, long id, int type, int elementCount, int pages) {
        UnsafeBuffer page = output.append(pages * PAGE_LENGTH);
        page.putLong(0, id, LITTLE_ENDIAN);
        page.putShort(BoltDescriptor.PAGE_TYPE, (short) type, LITTLE_ENDIAN);
        page.putShort(BoltDescriptor.PAGE_ELEMENT_COUNT, (short) elementCount, LITTLE_ENDIAN);
        page.putInt(BoltDescriptor.PAGE_OVERFLOW, pages - 1, LITTLE_ENDIAN);
        return page;
    }

    /** bbolt writes transaction n to meta page n % 2. */
    private static byte[] meta(Layout layout, long transaction) {
        byte[] bytes = new byte[BoltDescriptor.META_LENGTH];
        ByteBuffer meta = ByteBuffer.wrap(bytes)
                .order(LITTLE_ENDIAN)
                .putInt(0, BoltDescriptor.MAGIC)
                .putInt(BoltDescriptor.META_FORMAT, BoltDescriptor.FORMAT)
                .putInt(BoltDescriptor.META_PAGE_LENGTH, PAGE_LENGTH)
                .putLong(BoltDescriptor.META_ROOT, layout.rootPage())
                .putLong(BoltDescriptor.META_FREE_LIST, FREE_LIST_PAGE)
                .putLong(BoltDescriptor.META_PAGE_COUNT, layout.pageCount())
                .putLong(BoltDescriptor.META_TRANSACTION, transaction);
        meta.putLong(BoltDescriptor.META_CHECKSUM, BoltDescriptor.metaChecksum(meta));
        return bytes;
    }
}
