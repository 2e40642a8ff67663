package io.stele.gateway.v2;

import com.google.protobuf.ByteString;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.WatchCreateRequest;
import io.stele.gateway.service.KeyWait;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Translates v3 watch events into v2 events: one for each request, one for a deleted directory with all its children,
 * and none for hidden nodes.
 */
final class V2Watch {
    private final KeysRequest request;
    private final NodeRequests requests;
    private final KeyWait changes;
    private final Consumer<String> onEvent;
    private final ArrayDeque<KeyWait.Change> waiting = new ArrayDeque<>();
    private boolean isLookingUp;

    V2Watch(KeysRequest request, NodeRequests requests, KeyWait changes, Consumer<String> onEvent) {
        this.request = request;
        this.requests = requests;
        this.changes = changes;
        this.onEvent = onEvent;
    }

    WatchCreateRequest watch() {
        return WatchCreateRequest.newBuilder()
                .setKey(request.path().key())
                .setRangeEnd(request.recursive() ? request.path().end() : ByteString.EMPTY)
                .setStartRevision(request.waitIndex())
                .setPrevKv(true)
                .build();
    }

    void onChange(KeyWait.Change change) {
        waiting.add(change);
        if (!isLookingUp) {
            next();
        }
    }

    private void next() {
        while (!isLookingUp && !waiting.isEmpty()) {
            KeyWait.Change change = waiting.poll();
            if (change.isDeletion()) {
                isLookingUp = true;
                changes.pause();
                removed(change);
            } else {
                written(change);
            }
        }
    }

    private void written(KeyWait.Change change) {
        V2Node node = V2Node.decode(change.pair());
        if (node.action() == Action.IMPLIED
                || node.isRefreshed()
                || request.path().hides(node.path())) {
            return;
        }
        V2Node previous = change.previous() == null ? null : V2Node.decode(change.previous());
        emit(node.action(), node.written(node.revision()), previous);
    }

    private void removed(KeyWait.Change change) {
        long revision = change.pair().getModRevision();
        requests.key(at(KeyPath.REMOVAL_KEY, revision), response -> {
            boolean isExplicit =
                    response.getKvsCount() > 0 && response.getKvs(0).getModRevision() == revision;
            KeyPath path = KeyPath.ofNode(change.pair().getKey());
            Removal removal =
                    isExplicit ? Removal.decode(response.getKvs(0).getValue()) : new Removal(Action.EXPIRE, path);
            boolean isSwept = isExplicit && removal.action() == Action.EXPIRE;
            if (isSwept && !removal.path().isAbove(request.path())) {
                endLookup(); // the directory's expiry was reported earlier
            } else if (isSwept || removal.path().equals(path) || revision == 1) {
                Action action = isSwept ? Action.EXPIRE : removal.action();
                removed(action, change.previous() == null ? null : V2Node.decode(change.previous()), revision);
            } else {
                requests.key(at(removal.path().key(), revision - 1), before -> {
                    V2Node node = before.getKvsCount() == 0 ? null : V2Node.decode(before.getKvs(0));
                    removed(removal.action(), node, revision);
                });
            }
        });
    }

    private static RangeRequest at(ByteString key, long revision) {
        return RangeRequest.newBuilder()
                .setKey(key)
                .setRevision(revision)
                .setSerializable(true)
                .build();
    }

    private void removed(Action action, V2Node node, long revision) {
        if (node != null && !request.path().hides(node.path())) {
            emit(action, node.written(revision), node);
        }
        endLookup();
    }

    private void endLookup() {
        isLookingUp = false;
        next();
        if (!isLookingUp) {
            changes.unpause();
        }
    }

    private void emit(Action action, V2Node node, V2Node previous) {
        onEvent.accept(KeysJson.event(action, node, previous, System.currentTimeMillis()));
    }
}
