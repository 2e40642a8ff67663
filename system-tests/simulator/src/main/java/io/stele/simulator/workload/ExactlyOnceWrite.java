package io.stele.simulator.workload;

import io.stele.protocol.codec.CompareResult;
import io.stele.protocol.codec.CompareTarget;

/**
 * A write to a key with a single writer, which reveals whether it was applied twice or not at all.
 *
 * @param key that key
 * @param value the value afterwards; null for a delete
 * @param versionBefore the expected earlier version, for a conditional write
 */
@SuppressWarnings("ArrayRecordComponent") // never compared as a whole
public record ExactlyOnceWrite(Kind kind, byte[] key, byte[] value, long versionBefore) {
    /** The kinds of write. */
    public enum Kind {
        /** An unconditional put. */
        SET,
        /** A put that returns the previous pair. */
        PUT,
        /** A put on condition that the version is the one expected. */
        ADVANCE,
        /** A delete that returns the deleted pair. */
        REMOVE
    }

    /** The encoded request. Session 0 omits the sequence number. */
    public RequestWriter request(long sessionId, long sequence) {
        RequestWriter writer = new RequestWriter();
        switch (kind) {
            case SET -> writer.put(key, value, 0, 0);
            case PUT -> writer.put(key, value, 0, RequestWriter.PREVIOUS);
            case ADVANCE -> {
                byte[] none = RequestWriter.NO_BYTES;
                writer.txn(1, 1, 1);
                writer.compare(key, none, CompareTarget.VERSION, CompareResult.EQUAL, versionBefore);
                writer.put(key, value, 0, 0).get(key);
            }
            case REMOVE -> writer.delete(key, RequestWriter.NO_BYTES, true);
        }
        return writer.numbered(sessionId, sequence);
    }

    @Override
    public String toString() {
        return kind + " " + Workload.name(key) + (value == null ? "" : " " + value.length + " B");
    }
}
