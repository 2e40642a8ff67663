package io.stele.client;

import io.stele.transport.HeapBuffer;
import io.stele.transport.RequestEncoder;
import io.stele.transport.RequestFrame;
import io.stele.transport.codec.AuthChange;
import io.stele.transport.codec.AuthQuestion;
import io.stele.transport.codec.AuthReadRequestEncoder;
import io.stele.transport.codec.IndexListRequestEncoder;
import io.stele.transport.codec.PermissionType;
import io.stele.transport.codec.ProbeRequestEncoder;
import io.stele.transport.codec.SelectRequestEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Encodes requests with correlation ID 0, which the connection replaces. Each thread has its own. */
final class RequestWriter extends RequestEncoder<byte[]> {

    private final SelectRequestEncoder select = new SelectRequestEncoder();

    // Of the last operation:
    private boolean hasOnlySingleKeys;
    private boolean hasLinearizable;
    private boolean hasSerializable;

    RequestWriter() {
        super(new HeapBuffer());
    }

    @Override
    protected byte[] request() {
        return copy();
    }

    byte[] request(Op op) {
        limit = 0;
        hasOnlySingleKeys = true;
        hasLinearizable = false;
        hasSerializable = false;
        op(op, 1);
        return copy();
    }

    /** Tells the call of the last operation what kind of read that is. */
    void describe(Call<?> call) {
        call.isSerializable = !call.isWrite && hasSerializable && !hasLinearizable;
        call.isPointRead = !call.isWrite && hasOnlySingleKeys && hasSerializable != hasLinearizable;
    }

    byte[] probe() {
        return end(new ProbeRequestEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .correlationId(0)
                .limit());
    }

    byte[] authChange(AuthChange change, String name, String role, String passwordHash, boolean noPassword) {
        beginAuthChange(change, PermissionType.NULL_VAL, noPassword, name, role, passwordHash);
        append(NO_BYTES, NO_BYTES);
        return copy();
    }

    byte[] permissionChange(AuthChange change, String role, PermissionType type, byte[] key, byte[] rangeEnd) {
        beginAuthChange(change, type, false, role, "", "");
        append(key, rangeEnd);
        return copy();
    }

    byte[] listIndexes() {
        var encoder = new IndexListRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        return end(encoder.correlationId(0).limit());
    }

    byte[] createWatch(Watch watch) {
        WatchOptions options = watch.options;
        beginWatch(watch.watchId, watch.nextRevision(), options.selector() != null)
                .previous(options.previous())
                .progressNotify(options.progressNotify())
                .noPut(options.noPut())
                .noDelete(options.noDelete())
                .requireLeader(options.requireLeader());
        append(options.start(watch.key).array(), options.end(watch.key).array());
        if (options.selector() != null) {
            append(options.selector().array(), 0, options.selector().length());
        }
        return copy();
    }

    byte[] authRead(AuthQuestion question, String name) {
        AuthReadRequestEncoder encoder = new AuthReadRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0).question(question);
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        encoder.putName(bytes, 0, bytes.length);
        return end(encoder.limit());
    }

    private void op(Op op, int depth) {
        if (op instanceof Op.Put value) {
            put(value);
        } else if (op instanceof Op.Get value) {
            hasOnlySingleKeys &=
                    value.options().range() == KeyRange.ONE && value.options().selector() == null;
            hasSerializable |= value.options().serializable();
            hasLinearizable |= !value.options().serializable();
            if (value.options().selector() == null) {
                get(value);
            } else {
                select(value, depth);
            }
        } else if (op instanceof Op.Delete value) {
            delete(value);
        } else if (op instanceof Op.Txn value) {
            txn(value, depth);
        }
    }

    private void put(Op.Put op) {
        PutOptions options = op.options();
        appendPut(options.lease(), options.previous(), options.ignoreValue(), options.ignoreLease());
        append(op.key().array(), op.value().array());
    }

    private void get(Op.Get op) {
        GetOptions options = op.options();
        appendRange(
                        options.revision(),
                        options.limit(),
                        options.keysOnly(),
                        options.countOnly(),
                        options.serializable())
                .minModRevision(options.minModRevision())
                .maxModRevision(options.maxModRevision())
                .minCreateRevision(options.minCreateRevision())
                .maxCreateRevision(options.maxCreateRevision())
                .sortOrder(options.sortOrder())
                .sortTarget(options.sortTarget());
        append(options.start(op.key()).array(), options.end(op.key()).array());
    }

    private void select(Op.Get op, int depth) {
        GetOptions options = op.options();
        if (depth > 1) {
            throw new IllegalArgumentException("a selector cannot be used in a transaction");
        }
        if (!options.isInKeyOrder() || options.hasRevisionBounds()) {
            throw new IllegalArgumentException("a selector cannot be combined with sorting or with revision bounds");
        }
        select.wrapAndApplyHeader(buffer, limit, header);
        select.correlationId(0).revision(options.revision()).pairLimit(options.limit());
        select.flags()
                .clear()
                .keysOnly(options.keysOnly())
                .countOnly(options.countOnly())
                .serializable(options.serializable())
                .skipCount(options.skipsCount());
        byte[] key = options.start(op.key()).array();
        byte[] end = options.end(op.key()).array();
        byte[] selector = options.selector().array();
        select.putKey(key, 0, key.length).putRangeEnd(end, 0, end.length).putSelector(selector, 0, selector.length);
        limit = select.limit();
    }

    private void delete(Op.Delete op) {
        DeleteOptions options = op.options();
        appendDelete(options.previous());
        append(options.start(op.key()).array(), options.end(op.key()).array());
    }

    private void txn(Op.Txn op, int depth) {
        if (depth > RequestFrame.TXN_DEPTH_MAX) {
            throw new IllegalArgumentException("transactions nested deeper than " + RequestFrame.TXN_DEPTH_MAX);
        }
        hasOnlySingleKeys &= op.compares().isEmpty() && op.failure().isEmpty();
        appendTxn(op.compares().size(), op.success().size(), op.failure().size());
        for (Compare condition : op.compares()) {
            compare(condition);
        }
        ops(op.success(), depth);
        ops(op.failure(), depth);
    }

    private void ops(List<Op> ops, int depth) {
        for (Op op : ops) {
            op(op, depth + 1);
        }
    }

    private void compare(Compare condition) {
        appendCompare(condition.target(), condition.result(), condition.number());
        append(condition.key().array(), condition.end().array());
        append(condition.value().array(), 0, condition.value().length());
    }
}
