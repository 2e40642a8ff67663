package io.stele.simulator.model;

import io.stele.simulator.message.Change;
import io.stele.simulator.message.Messages;

/**
 * A request as an operation on single-key registers.
 *
 * @param kind its effect
 * @param key the key, or the first key of a range delete
 * @param end the exclusive end of a range delete; otherwise empty
 */
@SuppressWarnings("ArrayRecordComponent") // never compared as a whole
public record SingleKey(Kind kind, byte[] key, byte[] end, byte[] value) {
    /** The request's effect on a register. */
    public enum Kind {
        GET,
        PUT,
        DELETE,
        /** Changes no value, or shows none that can be compared. */
        NEUTRAL,
        /** May change values in a way that is not followed here. */
        OTHER
    }

    private static final byte[] NONE = new byte[0];

    public static SingleKey of(byte[] request) {
        return of(request, false);
    }

    /** {@code isConfirmed}: whether the client has found a serializable read to be linearizable. */
    public static SingleKey of(byte[] request, boolean isConfirmed) {
        Op op = new OpReader().read(request);
        if (op instanceof Op.Put put) {
            return put.ignoreValue() ? only(Kind.NEUTRAL) : new SingleKey(Kind.PUT, put.key(), NONE, put.value());
        }
        if (op instanceof Op.Range range) {
            boolean isGet = range.end().length == 0
                    && range.revision() <= 0
                    && !range.hasFilters()
                    && !range.keysOnly()
                    && !range.countOnly()
                    && (isConfirmed || !range.serializable());
            return isGet ? new SingleKey(Kind.GET, range.key(), NONE, null) : only(Kind.NEUTRAL);
        }
        if (op instanceof Op.Delete delete) {
            return new SingleKey(Kind.DELETE, delete.key(), delete.end(), null);
        }
        if (op instanceof Op.Txn txn
                && txn.failure().isEmpty()
                && txn.success().stream().allMatch(Op.Range.class::isInstance)) {
            return only(Kind.NEUTRAL);
        }
        return only(
                op instanceof Op.Txn || op instanceof Op.Revoke || op instanceof Op.Expire ? Kind.OTHER : Kind.NEUTRAL);
    }

    private static SingleKey only(Kind kind) {
        return new SingleKey(kind, NONE, NONE, null);
    }

    /** The value in the reply to a get; null if the key is absent. */
    public static byte[] shown(byte[] answer) {
        return Messages.pairs(answer).stream().map(Change::value).findFirst().orElse(null);
    }
}
