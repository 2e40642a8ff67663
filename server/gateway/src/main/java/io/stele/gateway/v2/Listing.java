package io.stele.gateway.v2;

import com.google.protobuf.ByteString;
import io.stele.gateway.etcdserverpb.RangeRequest;
import java.util.ArrayDeque;

/**
 * Builds a directory's JSON from nodes in key order, in which each directory precedes its children. A
 * non-recursive listing ignores deeper nodes, and can skip the rest of a subtree.
 */
final class Listing {

    private final KeysJson json;
    private final KeyPath root;
    private final boolean recursive;
    private final ArrayDeque<V2Node> open = new ArrayDeque<>();
    /** The number of children written so far in each open directory. */
    private final ArrayDeque<Integer> counts = new ArrayDeque<>();

    private KeyPath leftover;
    private KeyPath last;

    /** {@code top}: the directory to list, or null for the root. */
    Listing(KeyPath root, V2Node top, boolean recursive, long nowMs) {
        this.root = root;
        this.recursive = recursive;
        json = new KeysJson(nowMs);
        json.begin(Action.GET).begin("node");
        if (top == null) {
            json.rootFields();
        } else {
            json.fields(top);
        }
        open.push(top == null ? V2Node.of(root, Action.IMPLIED, true, 0, ByteString.EMPTY) : top);
        counts.push(0);
        last = root;
    }

    /** The request for the directory's nodes from this key on. */
    static RangeRequest.Builder nodes(ByteString from, KeyPath root) {
        return RangeRequest.newBuilder().setKey(from).setRangeEnd(root.end());
    }

    void add(V2Node node) {
        last = node.path();
        if (!root.hides(last) && (recursive || last.depth() == root.depth() + 1)) {
            list(node);
        }
    }

    private void list(V2Node node) {
        while (!open.peek().path().isAbove(node.path())) {
            close();
        }
        KeyPath directory = open.peek().path();
        if (!directory.equals(node.path().parent())) {
            leftover = node.path().prefix(directory.depth() + 1);
            return;
        }
        int before = counts.pop();
        if (before == 0) {
            json.openChildren();
        }
        counts.push(before + 1);
        json.open(node);
        if (node.isDirectory()) {
            open.push(node);
            counts.push(0);
        } else {
            json.close(node);
        }
    }

    private void close() {
        if (counts.pop() > 0) {
            json.closeChildren();
        }
        json.close(open.pop());
    }

    /** Whether the last node was deeper than the listing goes. */
    boolean isInSubtree() {
        return !recursive && last.depth() > root.depth() + 1;
    }

    /** The request for the nodes that have not been added. */
    RangeRequest.Builder rest() {
        boolean isDeep = isInSubtree();
        KeyPath passed = isDeep ? last.prefix(root.depth() + 1) : last;
        // Continue after the last key, or after its whole subtree.
        return nodes(isDeep ? passed.end() : passed.key().concat(ByteString.copyFrom(new byte[1])), root);
    }

    /** The length of the text that has not been taken. */
    int length() {
        return json.length();
    }

    /** Removes the text so far. */
    String take() {
        return json.take();
    }

    /** An expired directory whose children are still stored, or null. */
    KeyPath leftover() {
        return leftover;
    }

    /** The rest of the text. */
    String end() {
        while (open.size() > 1) {
            close();
        }
        if (counts.pop() > 0) {
            json.closeChildren();
        }
        if (root.isRoot()) {
            json.closeRoot();
        } else {
            json.close(open.pop());
        }
        return json.end();
    }
}
