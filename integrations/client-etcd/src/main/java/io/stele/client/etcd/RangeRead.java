package io.stele.client.etcd;

import com.google.protobuf.ByteString;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.mvccpb.KeyValue;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.RangeReplyEncoder;
import java.util.Iterator;

/**
 * Reads a range, and passes it on in chunks. etcd sends a whole range as one message, so a range that may be streamed
 * is read in pages, all at the revision of the first.
 */
final class RangeRead {
    private static final int CHUNK_LENGTH = 128 * 1024;
    private static final long FIRST_PAGE_COUNT = 16;
    private static final long PAGE_GROWTH_MAX = 16;

    /** What a page is sized for, judging by the one before. etcd counts the rest of the range for each page. */
    private static final long PAGE_LENGTH = 8 * 1024 * 1024;

    private final Exchange exchange;
    private final RangeRequest request;
    private final boolean isPaged;
    private long remaining;

    /** Of the first page. */
    private ResponseHeader header;

    private long count;

    RangeRead(Exchange exchange, RangeRequest request) {
        this.exchange = exchange;
        this.request = request;
        isPaged = exchange.link.target.pagesRanges() && isPageable(request);
        remaining = request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
    }

    /** To sort or filter, etcd would load the whole range again for each page. */
    private static boolean isPageable(RangeRequest range) {
        long bounds = range.getMinModRevision()
                | range.getMaxModRevision()
                | range.getMinCreateRevision()
                | range.getMaxCreateRevision();
        return bounds == 0
                && !range.getCountOnly()
                && range.getSortTarget() == RangeRequest.SortTarget.KEY
                && range.getSortOrder() != RangeRequest.SortOrder.DESCEND;
    }

    void start() {
        read(isPaged ? page(FIRST_PAGE_COUNT).build() : request);
    }

    private RangeRequest.Builder page(long pairCount) {
        return request.toBuilder().clearSortOrder().setLimit(Math.min(pairCount, remaining));
    }

    private void read(RangeRequest part) {
        Caller caller = exchange.caller.withLeader(!part.getSerializable());
        exchange.call(caller, KVGrpc.getRangeMethod(), part, this::onResponse, this::onFailure);
    }

    private void onResponse(RangeResponse response) {
        if (header == null) {
            header = response.getHeader();
            count = response.getCount();
        }
        int pairCount = response.getKvsCount();
        remaining -= pairCount;
        boolean isLast = !isPaged || !response.getMore() || remaining <= 0;
        deliver(response, isLast);
        if (!isLast) {
            long fitting = Math.max(1, PAGE_LENGTH * pairCount / response.getSerializedSize());
            ByteString next = response.getKvs(pairCount - 1).getKey().concat(ByteString.copyFrom(new byte[1]));
            read(page(Math.min(fitting, PAGE_GROWTH_MAX * pairCount))
                    .setKey(next)
                    .setRevision(request.getRevision() > 0 ? request.getRevision() : header.getRevision())
                    .build());
        }
    }

    private void deliver(RangeResponse response, boolean isLast) {
        ReplyWriter out = exchange.link.replies;
        Iterator<KeyValue> pairs = response.getKvsList().iterator();
        do {
            RangeReplyEncoder reply = exchange.reply(new RangeReplyEncoder(), header);
            int written = 0;
            for (; pairs.hasNext() && out.length() < CHUNK_LENGTH; written++) {
                out.pair(pairs.next());
            }
            reply.kvCount(written).count(count).flags().more(response.getMore());
            if (isLast && !pairs.hasNext()) {
                exchange.finish();
            } else {
                out.send(true);
            }
        } while (pairs.hasNext());
    }

    private void onFailure(Failure failure) {
        if (failure.is(ApiError.COMPACTED) && request.getRevision() <= 0) { // a new attempt takes a new revision
            String text = ApiError.RESPONSE_ABORTED.text("its revision was compacted between two pages");
            exchange.fail(new Failure(ErrorCode.UNAVAILABLE, text, true));
        } else {
            exchange.fail(failure);
        }
    }
}
