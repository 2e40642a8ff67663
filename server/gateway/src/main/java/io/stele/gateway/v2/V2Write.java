package io.stele.gateway.v2;

import com.google.protobuf.ByteString;
import io.stele.gateway.etcdserverpb.Compare;
import io.stele.gateway.etcdserverpb.DeleteRangeRequest;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.TxnRequest;
import java.util.Locale;

/**
 * Turns a v2 write into one v3 transaction, conditional on the {@link State} that was read. If a condition fails, the
 * transaction reads the state again and the caller decides anew.
 */
final class V2Write {
    private final KeysRequest request;
    private final State state;
    private final long lease;
    private final long expiresMs;
    private final TxnRequest.Builder txn = TxnRequest.newBuilder();
    private KeyPath target;
    private V2Node previous;
    private V2Node after;
    private KeyPath leftover;

    private V2Write(KeysRequest request, State state, long lease, long expiresMs) {
        this.request = request;
        this.state = state;
        this.lease = lease;
        this.expiresMs = expiresMs;
    }

    /** Throws if the state does not allow the request. {@code lease} expires the node at {@code expiresMs}, or is 0. */
    static V2Write of(KeysRequest request, State state, long lease, long expiresMs) throws KeysException {
        V2Write change = new V2Write(request, state, lease, expiresMs);
        change.decide();
        change.txn.addAllFailure(State.reads(request.path()));
        return change;
    }

    TxnRequest txn() {
        return txn.build();
    }

    V2Node previous() {
        return previous;
    }

    /** The node after the change, or before it for a deletion. */
    V2Node after() {
        return after;
    }

    /** An expired directory whose children must be deleted before this change, or null. */
    KeyPath leftover() {
        return leftover;
    }

    /** Deletes the children of an expired directory, unless the directory has been created again. */
    static TxnRequest sweep(KeyPath directory) {
        return TxnRequest.newBuilder()
                .addCompare(isAbsent(directory.key()))
                .addSuccess(remove(directory.below(), directory.end()))
                .addSuccess(remove(directory.guard(), directory.guardsEnd()))
                .addSuccess(put(KeyPath.REMOVAL_KEY, Removal.encode(Action.EXPIRE, directory), 0))
                .build();
    }

    private void decide() throws KeysException {
        KeyPath path = request.path();
        boolean isInOrderKey = request.method().name().equals("POST");
        if (path.isRoot() && !isInOrderKey) {
            throw failure(KeysError.ROOT_READ_ONLY, "/");
        }
        int present = state.presentDepth();
        for (int depth = 1; depth <= Math.min(present, path.depth() - (isInOrderKey ? 0 : 1)); depth++) {
            V2Node directory = state.node(depth);
            if (!directory.isDirectory()) {
                throw failure(KeysError.NOT_A_DIRECTORY, directory.path().toString());
            }
            txn.addCompare(stillExists(directory));
        }
        if (isInOrderKey) {
            target = path.child(String.format(Locale.ROOT, "%020d", state.revision() + 1));
            txn.addCompare(isAt(path.guard(), state.guardRevision()));
            txn.addSuccess(put(path.guard(), ByteString.EMPTY, 0));
        } else {
            target = path;
            previous = present == path.depth() ? state.node(present) : null;
        }
        act(present);
    }

    private void act(int present) throws KeysException {
        switch (request.action()) {
            case CREATE -> {
                if (previous != null) {
                    throw failure(KeysError.KEY_EXISTS, target.toString());
                }
                write(present, request.isDirectory(), 0, request.value());
            }
            case SET -> set(present);
            case UPDATE -> update(present);
            case COMPARE_AND_SWAP -> {
                compare(present);
                String value = request.refresh() ? previous.value().toStringUtf8() : request.value();
                write(present, false, previous.createdIndex(), value);
            }
            case DELETE -> {
                exists(present);
                boolean allowsDirectory = request.isDirectory() || request.recursive();
                if (previous.isDirectory() && !allowsDirectory) {
                    throw failure(KeysError.NOT_A_FILE, target.toString());
                }
                if (previous.isDirectory() && !request.recursive() && state.countBelow(target.depth()) > 0) {
                    throw failure(KeysError.DIRECTORY_NOT_EMPTY, target.toString());
                }
                remove();
            }
            case COMPARE_AND_DELETE -> {
                compare(present);
                remove();
            }
            case IMPLIED, GET, EXPIRE -> throw new IllegalStateException("no change");
        }
    }

    private void set(int present) throws KeysException {
        String value = request.value();
        if (request.refresh()) {
            exists(present);
            value = previous.value().toStringUtf8();
        }
        if (previous != null && previous.isDirectory()) {
            throw failure(KeysError.NOT_A_FILE, target.toString());
        }
        write(present, request.isDirectory(), 0, value);
    }

    private void update(int present) throws KeysException {
        exists(present);
        if (previous.isDirectory() && !request.value().isEmpty()) {
            throw failure(KeysError.NOT_A_FILE, target.toString());
        }
        String value = request.refresh() ? previous.value().toStringUtf8() : request.value();
        write(present, previous.isDirectory(), previous.createdIndex(), value);
    }

    private void exists(int present) throws KeysException {
        if (previous == null) {
            throw failure(KeysError.KEY_NOT_FOUND, target.prefix(present + 1).toString());
        }
    }

    private void compare(int present) throws KeysException {
        exists(present);
        if (previous.isDirectory()) {
            throw failure(KeysError.NOT_A_FILE, target.toString());
        }
        StringBuilder differences = new StringBuilder();
        String value = previous.value().toStringUtf8();
        if (!request.previousValue().isEmpty() && !request.previousValue().equals(value)) {
            differences
                    .append('[')
                    .append(request.previousValue())
                    .append(" != ")
                    .append(value)
                    .append(']');
        }
        if (request.previousIndex() != 0 && request.previousIndex() != previous.modifiedIndex()) {
            differences.append(differences.length() == 0 ? "[" : " [");
            differences.append(request.previousIndex());
            differences.append(" != ").append(previous.modifiedIndex()).append(']');
        }
        if (differences.length() > 0) {
            throw failure(KeysError.COMPARE_FAILED, differences.toString());
        }
    }

    /** Writes the node and any missing parent directories. */
    private void write(int present, boolean isDirectory, long createdIndex, String value) {
        if (previous == null && present < request.path().depth() && state.countBelow(present + 1) > 0) {
            leftover = target.prefix(present + 1);
            return;
        }
        for (int depth = present + 1; depth < target.depth(); depth++) {
            V2Node directory = V2Node.of(target.prefix(depth), Action.IMPLIED, true, 0, ByteString.EMPTY);
            txn.addCompare(isAbsent(directory.path().key()));
            txn.addSuccess(put(directory.path().key(), directory.encode(), 0));
        }
        if (previous == null && present < request.path().depth()) {
            KeyPath first = target.prefix(present + 1);
            txn.addCompare(isAbsent(first.below()).toBuilder().setRangeEnd(first.end()));
        }
        txn.addCompare(previous == null ? isAbsent(target.key()) : isAt(target.key(), previous.revision()));
        ByteString bytes = isDirectory ? ByteString.EMPTY : ByteString.copyFromUtf8(value);
        after = V2Node.of(target, request.action(), isDirectory, createdIndex, bytes)
                .expiring(expiresMs, lease, request.refresh());
        txn.addSuccess(put(target.key(), after.encode(), lease));
    }

    private void remove() {
        txn.addCompare(isAt(target.key(), previous.revision()));
        if (previous.isDirectory()) {
            if (!request.recursive()) {
                txn.addCompare(isAbsent(target.below()).toBuilder().setRangeEnd(target.end()));
            }
            txn.addSuccess(remove(target.key(), target.end()));
            txn.addSuccess(remove(target.guard(), target.guardsEnd()));
        } else {
            txn.addSuccess(remove(target.key(), ByteString.EMPTY));
        }
        txn.addSuccess(put(KeyPath.REMOVAL_KEY, Removal.encode(request.action(), target), 0));
        after = previous;
    }

    private KeysException failure(KeysError error, String cause) {
        return new KeysException(error, cause, state.revision());
    }

    private static Compare isAbsent(ByteString key) {
        return Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.CREATE)
                .setResult(Compare.CompareResult.EQUAL)
                .setCreateRevision(0)
                .build();
    }

    /** Checks only that the key exists, because a directory cannot become a file without being deleted. */
    private static Compare stillExists(V2Node directory) {
        return Compare.newBuilder()
                .setKey(directory.path().key())
                .setTarget(Compare.CompareTarget.CREATE)
                .setResult(Compare.CompareResult.GREATER)
                .setCreateRevision(0)
                .build();
    }

    private static Compare isAt(ByteString key, long revision) {
        return Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(Compare.CompareResult.EQUAL)
                .setModRevision(revision)
                .build();
    }

    private static RequestOp put(ByteString key, ByteString value, long lease) {
        return RequestOp.newBuilder()
                .setRequestPut(
                        PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease))
                .build();
    }

    private static RequestOp remove(ByteString key, ByteString end) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(
                        DeleteRangeRequest.newBuilder().setKey(key).setRangeEnd(end))
                .build();
    }
}
