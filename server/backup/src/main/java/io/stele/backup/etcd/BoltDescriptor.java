package io.stele.backup.etcd;

import java.nio.ByteBuffer;

/**
 * Layout of a bbolt database, format 2, as little-endian hosts write it. Pages 0 and 1 are meta pages.
 *
 * <pre>
 *   page     | id 8 | type 2 | element count 2 | further pages 4 | meta, or elements followed by their data
 *   meta     | magic 4 | format 4 | page length 4 | flags 4 | bucket 16 | free list 8 | pages 8 | txid 8 | FNV-1a 8 |
 *   branch   | data offset 4 | key length 4 | child page 8 |
 *   leaf     | flags 4 | data offset 4 | key length 4 | value length 4 |      offsets count from the element
 *   bucket   | root page 8 | sequence 8 | a leaf page, if the root page is 0
 * </pre>
 */
final class BoltDescriptor {
    static final int MAGIC = 0xED0CDAED;
    static final int FORMAT = 2;

    static final int PAGE_TYPE = 8;
    static final int PAGE_ELEMENT_COUNT = 10;
    static final int PAGE_OVERFLOW = 12;
    static final int PAGE_HEADER_LENGTH = 16;
    static final int TYPE_BRANCH = 1;
    static final int TYPE_LEAF = 2;
    static final int TYPE_META = 4;
    static final int TYPE_FREE_LIST = 16;

    static final int META_FORMAT = 4;
    static final int META_PAGE_LENGTH = 8;
    static final int META_ROOT = 16;
    static final int META_FREE_LIST = 32;
    static final int META_PAGE_COUNT = 40;
    static final int META_TRANSACTION = 48;
    static final int META_CHECKSUM = 56;
    static final int META_LENGTH = 64;

    static final int ELEMENT_LENGTH = 16;
    static final int BRANCH_KEY_LENGTH = 4;
    static final int BRANCH_CHILD = 8;
    static final int LEAF_DATA = 4;
    static final int LEAF_KEY_LENGTH = 8;
    static final int LEAF_VALUE_LENGTH = 12;
    static final int FLAG_BUCKET = 1;
    static final int BUCKET_HEADER_LENGTH = 16;

    static final int PAGE_LENGTH_MIN = 512;
    static final int KEY_LENGTH_MAX = 32768;

    private static final long FNV_OFFSET_BASIS = 0xCBF29CE484222325L;
    private static final long FNV_PRIME = 0x100000001B3L;

    private BoltDescriptor() {}

    static long metaChecksum(ByteBuffer meta) {
        long hash = FNV_OFFSET_BASIS;
        for (int i = 0; i < META_CHECKSUM; i++) {
            hash = (hash ^ Byte.toUnsignedLong(meta.get(i))) * FNV_PRIME;
        }
        return hash;
    }
}
