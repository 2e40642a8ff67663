package io.stele.client;

/**
 * A role's access to a key range.
 *
 * @param key the first key
 * @param rangeEnd the exclusive end; empty for a single key, one zero byte for an open end
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Permission(Type type, byte[] key, byte[] rangeEnd) {
    /** The kind of access. */
    public enum Type {
        READ,
        WRITE,
        READWRITE
    }

    /** Access to a range of UTF-8 keys. */
    public Permission(Type type, String key, String rangeEnd) {
        this(type, Bytes.of(key).array(), Bytes.of(rangeEnd).array());
    }
}
