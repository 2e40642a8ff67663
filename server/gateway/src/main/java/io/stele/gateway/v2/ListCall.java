package io.stele.gateway.v2;

import io.grpc.Status;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.StatusResponse;
import io.stele.gateway.mvccpb.KeyValue;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.PacedReply;
import io.stele.gateway.node.ReplyHandler;
import io.stele.protocol.MessageSequence;
import io.stele.transport.server.port.Caller;
import java.util.function.Consumer;

/**
 * Sends one directory's listing as fast as the client reads it. It is one range at one revision, which the node holds.
 * Until the response has begun, a non-recursive listing asks again to skip a long subtree.
 */
final class ListCall implements ReplyHandler {
    /** A longer listing is sent in parts of about this length. */
    private static final int PART_LENGTH = 64 * 1024;

    private final Listing listing;
    private final long revision;
    private final KeysSink sink;
    private final NodeCalls node;
    private final Caller caller;
    private final Consumer<Status> onFailure;
    private final Runnable onListed;
    private PacedReply reply;
    private StatusResponse member;

    private boolean hasBegun;
    private boolean isListing;

    ListCall(
            Listing listing,
            long revision,
            KeysSink sink,
            NodeCalls node,
            Caller caller,
            Consumer<Status> onFailure,
            Runnable onListed) {
        this.listing = listing;
        this.revision = revision;
        this.sink = sink;
        this.node = node;
        this.caller = caller;
        this.onFailure = onFailure;
        this.onListed = onListed;
    }

    /** {@code status} is for the response's headers. */
    void start(boolean isEmpty, StatusResponse status) {
        member = status;
        if (isEmpty) {
            end();
        } else {
            readRest();
        }
    }

    private void readRest() {
        RangeRequest rest =
                listing.rest().setRevision(revision).setSerializable(true).build();
        reply = new PacedReply(
                node,
                caller,
                sink.reservation(),
                () -> !isListing && sink.isReady() ? Integer.MAX_VALUE : 0,
                true,
                this);
        reply.read(PacedReply.Kind.STREAM, () -> node.writer().range(rest));
    }

    @Override
    public void onPart(MessageSequence part) {
        list(node.reader().range(part));
        if (!hasBegun && !sink.isOver() && listing.isInSubtree()) {
            reply.cancel();
            sink.reservation().end();
            readRest();
        }
    }

    @Override
    public void onReply(MessageSequence last) {
        list(node.reader().range(last));
        if (!sink.isOver()) {
            end();
        }
    }

    /** The client may be ready for more. */
    void resume() {
        if (reply != null) {
            reply.resume();
        }
    }

    private void list(RangeResponse part) {
        isListing = true;
        try {
            for (KeyValue pair : part.getKvsList()) {
                listing.add(V2Node.decode(pair));
                if (listing.length() >= PART_LENGTH) {
                    sendPart();
                }
            }
        } catch (IllegalArgumentException e) { // a v3 client has written an invalid value under the v2 prefix
            onFailure(Status.DATA_LOSS.withDescription(e.getMessage()));
        } finally {
            isListing = false;
        }
    }

    private void sendPart() {
        if (!hasBegun) {
            hasBegun = true;
            sink.begin(revision, member);
        }
        sink.part(listing.take());
    }

    private void end() {
        onListed.run();
        if (hasBegun) {
            sink.finish(listing.end());
        } else {
            sink.send(200, listing.end(), revision, member);
        }
    }

    @Override
    public void onFailure(Status status) {
        onFailure.accept(status);
    }

    /** Stops after a failure. Returns true if it was too late for an error response, and the connection is closed. */
    boolean fail() {
        close();
        if (hasBegun) {
            sink.cutOff();
        }
        return hasBegun;
    }

    void close() {
        if (reply != null) {
            reply.cancel();
        }
    }
}
