package io.stele.gateway.v2;

import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.ResponseOp;
import io.stele.gateway.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.List;

/**
 * What a v2 write depends on, read at one revision: the node at each depth of the path, the number of its descendants,
 * and the guard of the last one.
 */
final class State {
    private final KeyPath path;
    private final List<V2Node> nodes = new ArrayList<>();
    private final List<Long> below = new ArrayList<>();
    private final long guardRevision;
    private final long revision;

    /** Parses the responses to {@link #reads}. */
    State(KeyPath path, List<ResponseOp> responses, long revision) {
        this.path = path;
        this.revision = revision;
        for (int i = 0; i < path.depth(); i++) {
            List<KeyValue> pairs = responses.get(2 * i).getResponseRange().getKvsList();
            nodes.add(pairs.isEmpty() ? null : V2Node.decode(pairs.get(0)));
            below.add(responses.get(2 * i + 1).getResponseRange().getCount());
        }
        List<KeyValue> guard =
                responses.get(2 * path.depth()).getResponseRange().getKvsList();
        guardRevision = guard.isEmpty() ? 0 : guard.get(0).getModRevision();
    }

    static List<RequestOp> reads(KeyPath path) {
        List<RequestOp> reads = new ArrayList<>();
        for (int depth = 1; depth <= path.depth(); depth++) {
            KeyPath prefix = path.prefix(depth);
            reads.add(range(RangeRequest.newBuilder().setKey(prefix.key())));
            reads.add(range(RangeRequest.newBuilder()
                    .setKey(prefix.below())
                    .setRangeEnd(prefix.end())
                    .setCountOnly(true)));
        }
        reads.add(range(RangeRequest.newBuilder().setKey(path.guard())));
        return reads;
    }

    private static RequestOp range(RangeRequest.Builder range) {
        return RequestOp.newBuilder().setRequestRange(range).build();
    }

    /** The revision of the reads, which is the v2 index. */
    long revision() {
        return revision;
    }

    long guardRevision() {
        return guardRevision;
    }

    /** How many leading segments of the path exist. Throws if a parent is a file. */
    int presentDepth() throws KeysException {
        for (int i = 0; i < path.depth(); i++) {
            V2Node node = nodes.get(i);
            if (node == null) {
                return i;
            }
            if (!node.isDirectory() && i < path.depth() - 1) {
                throw new KeysException(
                        KeysError.NOT_A_DIRECTORY, path.prefix(i + 1).toString(), revision);
            }
        }
        return path.depth();
    }

    /** The node at this depth of the path. */
    V2Node node(int depth) {
        return nodes.get(depth - 1);
    }

    /** The number of descendants at this depth. For an absent node, those that an expired directory left behind. */
    long countBelow(int depth) {
        return below.get(depth - 1);
    }
}
