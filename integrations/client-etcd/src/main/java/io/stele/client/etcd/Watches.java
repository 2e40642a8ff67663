package io.stele.client.etcd;

import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.etcdserverpb.WatchCreateRequest;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.WatchCancelRequestDecoder;
import io.stele.protocol.codec.WatchCanceledReplyEncoder;
import io.stele.protocol.codec.WatchCreateRequestDecoder;
import io.stele.protocol.codec.WatchFlagsDecoder;
import io.stele.protocol.codec.WatchProgressReplyEncoder;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The watches of a link. A stream keeps the token that it was opened with, and etcd checks that token for each new
 * watch. So a new token gets a new stream, and the old stream lasts as long as its watches.
 */
final class Watches {
    /** etcd ignores a progress request while any watch of the stream is behind, or has not reached its start. */
    private static final long PROGRESS_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final EtcdLink link;
    private final boolean trustsProgress;
    private final Map<Caller, WatchStream> streams = new LinkedHashMap<>();

    /** The progress requests that wait, each with the streams that have not answered. */
    private final Map<Exchange, Set<WatchStream>> asking = new LinkedHashMap<>();

    private ResponseHeader newest = ReplyWriter.NO_HEADER;
    private boolean isBehindProxy;

    Watches(EtcdLink link, boolean trustsProgress) {
        this.link = link;
        this.trustsProgress = trustsProgress;
    }

    void create(Exchange exchange, MessageSequence frame) {
        WatchCreateRequestDecoder create = frame.decode(new WatchCreateRequestDecoder());
        WatchFlagsDecoder flags = create.flags();
        WatchCreateRequest.Builder request = WatchCreateRequest.newBuilder()
                .setStartRevision(create.startRevision())
                .setPrevKv(flags.previous())
                .setProgressNotify(flags.progressNotify())
                .setFragment(true)
                .setKey(RequestReader.bytes(create::wrapKey))
                .setRangeEnd(RequestReader.bytes(create::wrapRangeEnd));
        if (flags.noPut()) {
            request.addFilters(WatchCreateRequest.FilterType.NOPUT);
        }
        if (flags.noDelete()) {
            request.addFilters(WatchCreateRequest.FilterType.NODELETE);
        }
        streams.computeIfAbsent(
                        exchange.caller.withLeader(flags.requireLeader()),
                        caller -> new WatchStream(link, this, caller))
                .create(exchange, create.watchId(), request.build());
    }

    void cancel(Exchange exchange, MessageSequence frame) {
        long watchId = frame.decode(new WatchCancelRequestDecoder()).watchId();
        List.copyOf(streams.values()).forEach(stream -> stream.cancel(watchId));
        exchange.reply(new WatchCanceledReplyEncoder(), newest).watchId(watchId);
        link.replies.text("");
        exchange.finish();
    }

    void onTick() {
        List.copyOf(streams.values()).forEach(WatchStream::onTick);
    }

    /**
     * The round trip shows a missing leader or a restore. It says nothing about the streams: see {@link
     * StreamLiveness}.
     */
    void progress(Exchange exchange) {
        if (streams.isEmpty()) {
            MemberCalls.identify(
                    exchange,
                    (header, version) -> {
                        onHeader(header);
                        replyProgress(exchange, streams.isEmpty());
                    },
                    exchange::fail);
        } else {
            MemberCalls.ping(
                    exchange, streams.keySet().stream().anyMatch(Caller::needsLeader), () -> askStreams(exchange));
        }
    }

    private void askStreams(Exchange exchange) {
        if (!trustsProgress) {
            replyProgress(exchange, false);
            return;
        }
        asking.put(exchange, new HashSet<>(streams.values()));
        streams.values().forEach(WatchStream::requestProgress);
        link.schedule(
                () -> {
                    if (asking.containsKey(exchange)) {
                        replyProgress(exchange, false);
                    }
                },
                PROGRESS_WAIT_NS);
    }

    /** Reports only what is proved: the client resumes beyond this revision after a failover. */
    private void replyProgress(Exchange exchange, boolean isSynced) {
        asking.remove(exchange);
        long revision = newest.getRevision();
        for (WatchStream stream : streams.values()) {
            revision = Math.min(revision, stream.deliveredRevision());
        }
        exchange.reply(new WatchProgressReplyEncoder(), newest)
                .revision(revision)
                .watchId(WatchStream.NO_WATCH)
                .synced((short) (isSynced ? 1 : 0));
        exchange.finish();
    }

    /** Whether a stream has reached {@code etcd grpc-proxy}: see {@link WatchRange}. */
    boolean isBehindProxy() {
        return isBehindProxy;
    }

    void onProxyDetected() {
        isBehindProxy = true;
    }

    boolean isEmpty() {
        return streams.isEmpty();
    }

    /**
     * Returns the header, or the newest from a member if etcd's proxy has made this one up. It does that for a watch
     * that joins another, and names the start revision, which the cluster may not have reached.
     */
    ResponseHeader onHeader(ResponseHeader header) {
        if (header.getClusterId() == 0) {
            return newest;
        }
        link.onMember(header.getMemberId());
        link.onRevision(header.getRevision(), 0);
        if (header.getRevision() >= newest.getRevision()) {
            newest = header;
        }
        return header;
    }

    void onProgress(WatchStream stream) {
        for (Exchange exchange : List.copyOf(asking.keySet())) {
            Set<WatchStream> silent = asking.get(exchange);
            if (silent.remove(stream) && silent.isEmpty()) {
                replyProgress(exchange, true);
            }
        }
    }

    void onEnded(Caller caller) {
        streams.remove(caller);
    }
}
