package io.stele.gateway.v2;

import io.grpc.Status;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.StatusResponse;
import io.stele.gateway.mvccpb.KeyValue;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.NodeConnection;
import io.stele.gateway.node.ReplyHandler;
import io.stele.transport.MessageSequence;
import io.stele.transport.client.Caller;
import java.util.function.Consumer;

/**
 * Sends one directory's listing as fast as the client reads it. All pages are read at one revision, on a dedicated
 * connection that is paused while the client is behind.
 */
final class ListCall implements ReplyHandler {
    /** A longer listing is sent in parts of about this length. */
    private static final int PART_LENGTH = 64 * 1024;

    /** A longer first page is read again, in slices that can be paused. */
    private static final int FIRST_PAGE_LENGTH_MAX = 256 * 1024;

    private final Listing listing;
    private final long revision;
    private final KeysSink sink;
    private final NodeCalls node;
    private final Caller caller;
    private final Consumer<Status> onFailure;
    private final Runnable onListed;
    private final NodeConnection dedicated;
    private StatusResponse member;
    private boolean awaitsPage = true;
    private boolean hasMore;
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
        dedicated = node.openDedicatedConnection();
    }

    /** {@code status} is for the response's headers. */
    void start(RangeResponse firstPage, StatusResponse status) {
        member = status;
        boolean isShort = firstPage.getSerializedSize() <= FIRST_PAGE_LENGTH_MAX;
        onPage(isShort ? firstPage : RangeResponse.newBuilder().setMore(true).build());
    }

    @Override
    public void onRangePart(MessageSequence part) {
        list(node.reader().range(part));
        resume();
    }

    @Override
    public void onReply(MessageSequence reply) {
        onPage(node.reader().range(reply));
    }

    private void onPage(RangeResponse page) {
        list(page);
        awaitsPage = false;
        hasMore = page.getMore();
        resume();
    }

    /** Continues as far as the client and the node allow. */
    void resume() {
        if (isListing || sink.isOver()) {
            return;
        }
        if (hasBegun && !sink.isReady()) {
            dedicated.pause();
        } else if (awaitsPage) {
            dedicated.unpause();
        } else if (hasMore) {
            awaitsPage = true;
            dedicated.unpause();
            var next = listing.next().setRevision(revision).setSerializable(true);
            var unused = dedicated.call(caller, node.writer().range(next.build()), this);
        } else {
            end();
        }
    }

    private void list(RangeResponse part) {
        isListing = true;
        try {
            for (KeyValue pair : part.getKvsList()) {
                listing.add(Node.decode(pair));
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
        close();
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
        dedicated.close();
    }
}
