package io.stele.backup.etcd;

import io.stele.protocol.snapshot.SnapshotException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Reads the top-level buckets of a bbolt database, one record at a time. Data pages have no checksums, so every length
 * and link is checked: a damaged file causes a {@link SnapshotException}, never a loop or a large allocation.
 */
final class BoltFile {
    /** The usual length of a page. The next page of a tree may be anywhere. */
    private static final int WINDOW_LENGTH = 4096;

    private static final int DEPTH_MAX = 32;
    private static final int RECORD_LENGTH_MAX = 33 * 1024 * 1024;

    private final Path path;
    private final FileChannel channel;
    private final int pageLength;
    private final long pageCount;
    private final long rootPage;

    /** The bytes that were read last. A page's records then cost no system call each. */
    private final ByteBuffer window = ByteBuffer.allocate(WINDOW_LENGTH).limit(0);

    private long windowPosition;

    BoltFile(Path path, FileChannel channel) throws IOException {
        this.path = path;
        this.channel = channel;
        // bbolt would fall back to the older meta page. A restore must not return older data silently.
        ByteBuffer first = meta(0);
        pageLength = first.getInt(BoltDescriptor.META_PAGE_LENGTH);
        require(pageLength >= BoltDescriptor.PAGE_LENGTH_MIN, "invalid page size");
        ByteBuffer second = meta(pageLength);
        int transaction = BoltDescriptor.META_TRANSACTION;
        ByteBuffer newest = first.getLong(transaction) >= second.getLong(transaction) ? first : second;
        pageCount = newest.getLong(BoltDescriptor.META_PAGE_COUNT);
        rootPage = newest.getLong(BoltDescriptor.META_ROOT);
        require(pageCount <= Math.min(channel.size() / pageLength, Integer.MAX_VALUE), "the file is truncated");
    }

    /** Visits the keys and values of a bucket in order. The bucket must exist. */
    void forEach(String bucket, BiConsumer<byte[], byte[]> visitor) {
        byte[] name = bucket.getBytes(StandardCharsets.UTF_8);
        List<Element> found = new ArrayList<>();
        Walk buckets = new Walk(element -> {
            if (element.isBucket && Arrays.equals(element.key, name)) {
                found.add(element);
            }
        });
        buckets.page(rootPage, 0);
        require(!found.isEmpty(), "bucket '" + bucket + "' is missing");
        Element header = found.get(0);
        int headerLength = BoltDescriptor.BUCKET_HEADER_LENGTH;
        require(header.length >= headerLength, "a bucket header is truncated");
        Walk records = new Walk(element -> {
            require(!element.isBucket, "unexpected nested bucket");
            require(element.length <= RECORD_LENGTH_MAX, "a record exceeds " + RECORD_LENGTH_MAX + " bytes");
            visitor.accept(element.key, bytes(element.position, (int) element.length));
        });
        long root = read(header.position, Long.BYTES).getLong(0);
        if (root == 0) {
            records.elements(header.position + headerLength, header.position + header.length, 0);
        } else {
            records.page(root, 0);
        }
    }

    byte[] bytes(long position, int length) {
        if (length > WINDOW_LENGTH) {
            return fill(ByteBuffer.allocate(length), position, length).array();
        }
        if (position < windowPosition || position + length > windowPosition + window.limit()) {
            windowPosition = position;
            fill(window.clear(), position, length).flip();
        }
        int offset = (int) (position - windowPosition);
        return Arrays.copyOfRange(window.array(), offset, offset + length);
    }

    private ByteBuffer fill(ByteBuffer buffer, long position, int lengthMin) {
        try {
            while (buffer.position() < lengthMin) {
                require(channel.read(buffer, position + buffer.position()) >= 0, "the file is truncated");
            }
        } catch (IOException e) {
            throw new SnapshotException(path + " cannot be read: " + e.getMessage(), e);
        }
        return buffer;
    }

    void require(boolean holds, String problem) {
        if (!holds) {
            throw damaged(problem, null);
        }
    }

    SnapshotException damaged(String problem, Throwable cause) {
        return new SnapshotException(path + " is damaged: " + problem, cause);
    }

    private ByteBuffer read(long position, int length) {
        return ByteBuffer.wrap(bytes(position, length)).order(ByteOrder.LITTLE_ENDIAN);
    }

    private ByteBuffer meta(long position) {
        ByteBuffer meta = read(position + BoltDescriptor.PAGE_HEADER_LENGTH, BoltDescriptor.META_LENGTH);
        require(
                meta.getLong(BoltDescriptor.META_CHECKSUM) == BoltDescriptor.metaChecksum(meta),
                "a meta page does not match its checksum");
        int format = meta.getInt(BoltDescriptor.META_FORMAT);
        if (format != BoltDescriptor.FORMAT) {
            throw new SnapshotException(
                    path + " has bbolt format " + format + "; this release reads format " + BoltDescriptor.FORMAT);
        }
        return meta;
    }

    private static long unsigned(ByteBuffer buffer, int offset) {
        return Integer.toUnsignedLong(buffer.getInt(offset));
    }

    /** A key of a leaf page, and where its value is in the file. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Element(byte[] key, boolean isBucket, long position, long length) {}

    /** One in-order traversal of a tree. */
    private final class Walk {
        private final Consumer<Element> visitor;
        private final BitSet visited = new BitSet();
        private byte[] previousKey = {};

        Walk(Consumer<Element> visitor) {
            this.visitor = visitor;
        }

        void page(long id, int depth) {
            require(id > 1 && id < pageCount, "a link points outside the data pages");
            require(depth < DEPTH_MAX && !visited.get((int) id), "the pages do not form a tree");
            visited.set((int) id);
            ByteBuffer header = read(id * pageLength, BoltDescriptor.PAGE_HEADER_LENGTH);
            long next = id + 1 + unsigned(header, BoltDescriptor.PAGE_OVERFLOW);
            require(header.getLong(0) == id && next <= pageCount, "page " + id + " has an invalid header");
            elements(id * pageLength, next * pageLength, depth);
        }

        void elements(long position, long end, int depth) {
            ByteBuffer header = read(position, BoltDescriptor.PAGE_HEADER_LENGTH);
            int type = header.getShort(BoltDescriptor.PAGE_TYPE);
            require(type == BoltDescriptor.TYPE_BRANCH || type == BoltDescriptor.TYPE_LEAF, "invalid page type");
            int length = header.getChar(BoltDescriptor.PAGE_ELEMENT_COUNT) * BoltDescriptor.ELEMENT_LENGTH;
            long start = position + BoltDescriptor.PAGE_HEADER_LENGTH;
            require(start + length <= end, "a page has more elements than fit");
            ByteBuffer table = read(start, length);
            for (int at = 0; at < length; at += BoltDescriptor.ELEMENT_LENGTH) {
                if (type == BoltDescriptor.TYPE_BRANCH) {
                    page(table.getLong(at + BoltDescriptor.BRANCH_CHILD), depth + 1);
                    continue;
                }
                long keyPosition = start + at + unsigned(table, at + BoltDescriptor.LEAF_DATA);
                long keyLength = unsigned(table, at + BoltDescriptor.LEAF_KEY_LENGTH);
                long valueLength = unsigned(table, at + BoltDescriptor.LEAF_VALUE_LENGTH);
                require(
                        keyLength <= BoltDescriptor.KEY_LENGTH_MAX && keyPosition + keyLength + valueLength <= end,
                        "a record extends beyond its page");
                byte[] key = bytes(keyPosition, (int) keyLength);
                require(Arrays.compareUnsigned(previousKey, key) < 0, "keys are out of order");
                previousKey = key;
                boolean isBucket = table.getInt(at) == BoltDescriptor.FLAG_BUCKET;
                visitor.accept(new Element(key, isBucket, keyPosition + keyLength, valueLength));
            }
        }
    }
}
