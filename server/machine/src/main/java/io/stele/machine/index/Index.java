package io.stele.machine.index;

import io.stele.machine.label.LabelSource;
import io.stele.machine.record.Bytes;
import io.stele.storage.page.layout.Slice;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** One label index: its definition, which never changes, and how far it is built. */
public final class Index {
    /** Stored by its code. */
    enum State {
        BUILDING(1),
        READY(2),
        /** Only its entries are left, and are being removed. */
        DROPPED(3);

        final byte code;

        State(int code) {
            this.code = (byte) code;
        }

        static State of(byte code) {
            for (State state : values()) {
                if (state.code == code) {
                    return state;
                }
            }
            throw new IllegalStateException("index definition with the unknown state " + code);
        }
    }

    final int id;
    final UnsafeBuffer prefix;
    /** The first key after those with the prefix; null if there is none. */
    final UnsafeBuffer prefixEnd;

    State state = State.BUILDING;
    long readyRevision;
    /** While building: every key before this one has a record. */
    byte[] nextKey;
    /** No marker of this index is newer. Not stored, and only an upper bound. */
    long markedRevision;

    private final String name;
    private final LabelSource source;
    private final long createdIndex;

    Index(int id, String name, byte[] prefix, LabelSource source, long createdIndex) {
        this.id = id;
        this.name = name;
        this.prefix = new UnsafeBuffer(prefix);
        this.source = source;
        this.createdIndex = createdIndex;
        prefixEnd = endOf(prefix);
        nextKey = prefix;
    }

    private static UnsafeBuffer endOf(byte[] prefix) {
        for (int i = prefix.length - 1; i >= 0; i--) {
            if (prefix[i] != (byte) 0xFF) {
                byte[] end = Arrays.copyOf(prefix, i + 1);
                end[i]++;
                return new UnsafeBuffer(end);
            }
        }
        return null;
    }

    public String name() {
        return name;
    }

    public LabelSource source() {
        return source;
    }

    /** The log index of its creation, which tells it from an earlier index of the same name. */
    public long createdIndex() {
        return createdIndex;
    }

    public boolean isReady() {
        return state == State.READY;
    }

    int prefixLength() {
        return prefix.capacity();
    }

    boolean contains(DirectBuffer key, int offset, int length) {
        return length >= prefixLength() && Bytes.equal(key, offset, prefixLength(), prefix, 0, prefixLength());
    }

    boolean contains(Slice key) {
        return contains(key.buffer(), key.offset(), key.length());
    }
}
