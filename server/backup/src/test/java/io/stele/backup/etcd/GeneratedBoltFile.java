package io.stele.backup.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A snapshot file as etcd sends it. Unlike a {@link BoltWriter}'s, it has inline buckets and no free list. */
@SuppressWarnings("ByteBufferBackingArray") // every buffer is allocated here
final class GeneratedBoltFile {
    private static final int LEAF_RECORDS_MAX = 4;

    private final int pageLength;
    private final Map<String, TreeMap<byte[], byte[]>> buckets = new TreeMap<>();
    private final ByteArrayOutputStream pages = new ByteArrayOutputStream();

    GeneratedBoltFile(int pageLength, String... bucketNames) {
        this.pageLength = pageLength;
        for (String name : bucketNames) {
            buckets.put(name, new TreeMap<>(Arrays::compareUnsigned));
        }
    }

    GeneratedBoltFile put(String bucket, String key, byte[] value) {
        return put(bucket, key.getBytes(UTF_8), value);
    }

    GeneratedBoltFile put(String bucket, byte[] key, byte[] value) {
        buckets.get(bucket).put(key, value);
        return this;
    }

    byte[] toSnapshot() throws NoSuchAlgorithmException {
        pages.reset();
        pages.writeBytes(new byte[2 * pageLength]);
        List<Map.Entry<byte[], byte[]>> headers = new ArrayList<>();
        buckets.forEach((name, records) ->
                headers.add(Map.entry(name.getBytes(UTF_8), bucket(List.copyOf(records.entrySet())))));
        long root = add(leaf(headers, BoltDescriptor.FLAG_BUCKET));
        ByteBuffer file = buffer(pages.size() + 32).put(pages.toByteArray());
        for (int id = 0; id < 2; id++) {
            file.putLong(id * pageLength, id)
                    .put(id * pageLength + BoltDescriptor.PAGE_TYPE, (byte) BoltDescriptor.TYPE_META);
            file.put(id * pageLength + BoltDescriptor.PAGE_HEADER_LENGTH, meta(root, 10 - id));
        }
        return file.put(MessageDigest.getInstance("SHA-256").digest(Arrays.copyOf(file.array(), pages.size())))
                .array();
    }

    private byte[] meta(long root, long transaction) {
        ByteBuffer meta = buffer(BoltDescriptor.META_LENGTH)
                .putInt(0, BoltDescriptor.MAGIC)
                .putInt(BoltDescriptor.META_FORMAT, BoltDescriptor.FORMAT)
                .putInt(BoltDescriptor.META_PAGE_LENGTH, pageLength)
                .putLong(BoltDescriptor.META_ROOT, root)
                .putLong(BoltDescriptor.META_FREE_LIST, -1)
                .putLong(BoltDescriptor.META_PAGE_COUNT, pages.size() / pageLength)
                .putLong(BoltDescriptor.META_TRANSACTION, transaction);
        return meta.putLong(BoltDescriptor.META_CHECKSUM, BoltDescriptor.metaChecksum(meta))
                .array();
    }

    /** A small bucket is inline. A larger one is a branch over leaves. */
    private byte[] bucket(List<Map.Entry<byte[], byte[]>> records) {
        byte[] inline = leaf(records, 0).array();
        if (inline.length <= pageLength / 4) {
            return buffer(BoltDescriptor.BUCKET_HEADER_LENGTH + inline.length)
                    .put(BoltDescriptor.BUCKET_HEADER_LENGTH, inline)
                    .array();
        }
        int count = (records.size() + LEAF_RECORDS_MAX - 1) / LEAF_RECORDS_MAX;
        ByteBuffer branch = page(BoltDescriptor.TYPE_BRANCH, count, pageLength);
        for (int i = 0; i < count; i++) {
            var part = records.subList(i * LEAF_RECORDS_MAX, Math.min(records.size(), (i + 1) * LEAF_RECORDS_MAX));
            int at = BoltDescriptor.PAGE_HEADER_LENGTH + i * BoltDescriptor.ELEMENT_LENGTH;
            byte[] key = part.get(0).getKey();
            branch.putInt(at, branch.position() - at).putInt(at + Integer.BYTES, key.length);
            branch.putLong(at + BoltDescriptor.BRANCH_CHILD, add(leaf(part, 0))).put(key);
        }
        return buffer(BoltDescriptor.BUCKET_HEADER_LENGTH).putLong(add(branch)).array();
    }

    private static ByteBuffer leaf(List<Map.Entry<byte[], byte[]>> records, int flags) {
        int dataLength = records.stream()
                .mapToInt(record -> record.getKey().length + record.getValue().length)
                .sum();
        ByteBuffer leaf = page(BoltDescriptor.TYPE_LEAF, records.size(), dataLength);
        int at = BoltDescriptor.PAGE_HEADER_LENGTH;
        for (Map.Entry<byte[], byte[]> record : records) {
            leaf.putInt(at, flags).putInt(at + BoltDescriptor.LEAF_DATA, leaf.position() - at);
            leaf.putInt(at + BoltDescriptor.LEAF_KEY_LENGTH, record.getKey().length);
            leaf.putInt(at + BoltDescriptor.LEAF_VALUE_LENGTH, record.getValue().length);
            leaf.put(record.getKey()).put(record.getValue());
            at += BoltDescriptor.ELEMENT_LENGTH;
        }
        return leaf;
    }

    /** Positioned behind its elements. */
    private static ByteBuffer page(int type, int count, int dataLength) {
        int dataOffset = BoltDescriptor.PAGE_HEADER_LENGTH + count * BoltDescriptor.ELEMENT_LENGTH;
        return buffer(dataOffset + dataLength)
                .putShort(BoltDescriptor.PAGE_TYPE, (short) type)
                .putShort(BoltDescriptor.PAGE_ELEMENT_COUNT, (short) count)
                .position(dataOffset);
    }

    private long add(ByteBuffer page) {
        long id = pages.size() / pageLength;
        int count = (page.capacity() + pageLength - 1) / pageLength;
        page.putLong(0, id).putInt(BoltDescriptor.PAGE_OVERFLOW, count - 1);
        pages.writeBytes(Arrays.copyOf(page.array(), count * pageLength));
        return id;
    }

    private static ByteBuffer buffer(int length) {
        return ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    }
}
