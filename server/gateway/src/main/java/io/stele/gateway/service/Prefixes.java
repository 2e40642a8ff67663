package io.stele.gateway.service;

import com.google.protobuf.ByteString;

/** Key prefixes and the keys of lock and election queues. */
final class Prefixes {
    private Prefixes() {}

    /** The range end of a prefix: the first key after all keys that start with it. */
    static ByteString end(ByteString prefix) {
        byte[] bytes = prefix.toByteArray();
        for (int i = bytes.length - 1; i >= 0; i--) {
            if (bytes[i] != (byte) 0xFF) {
                bytes[i]++;
                return ByteString.copyFrom(bytes, 0, i + 1);
            }
        }
        return ByteString.copyFrom(new byte[1]);
    }

    /** The prefix of the queue with this name. */
    static ByteString queue(ByteString name) {
        return name.concat(ByteString.copyFromUtf8("/"));
    }

    static ByteString place(ByteString name, long lease) {
        return queue(name).concat(ByteString.copyFromUtf8(Long.toString(lease, 16)));
    }
}
