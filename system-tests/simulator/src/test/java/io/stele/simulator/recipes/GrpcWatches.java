package io.stele.simulator.recipes;

import com.google.protobuf.ByteString;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.etcdserverpb.WatchCreateRequest;
import io.stele.gateway.etcdserverpb.WatchRequest;
import io.stele.gateway.etcdserverpb.WatchResponse;
import io.stele.gateway.mvccpb.Event;
import io.stele.gateway.node.RequestWriter;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.WatchCanceledReplyDecoder;
import io.stele.protocol.codec.WatchCreatedReplyDecoder;
import io.stele.protocol.codec.WatchEventDecoder;
import io.stele.protocol.codec.WatchEventsDecoder;
import io.stele.protocol.codec.WatchProgressReplyDecoder;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The watch streams of a {@link GrpcWire}. Like etcd's proxy, they may answer creations in any order and with the start
 * revision for a header, and ignore progress requests. They also lose the events of a range watched before.
 */
final class GrpcWatches {
    private final GrpcWire wire;
    private final Map<Long, GrpcWire.Call<?, ?>> streams = new TreeMap<>();

    /** The IDs that the client sees, by the node's. */
    private final Map<Long, Long> shownIds = new HashMap<>();

    private final Set<List<ByteString>> ranges = new HashSet<>();
    private final Set<Long> coalesced = new HashSet<>();
    private long lastId;

    GrpcWatches(GrpcWire wire) {
        this.wire = wire;
    }

    int count() {
        return streams.size();
    }

    void serve(GrpcWire.Call<?, ?> call, WatchRequest request) {
        if (request.hasCreateRequest()) {
            WatchCreateRequest create =
                    request.getCreateRequest().toBuilder().setWatchId(++lastId).build();
            streams.put(lastId, call);
            shownIds.put(lastId, request.getCreateRequest().getWatchId() - (wire.isProxy ? 1 : 0));
            if (wire.isProxy) {
                if (!ranges.add(List.of(create.getKey(), create.getRangeEnd()))) {
                    coalesced.add(lastId);
                }
                wire.events.after(wire.events.duration(wire.latency()), () -> create(call, create));
            } else {
                create(call, create);
            }
        } else if (request.hasCancelRequest()) {
            List.copyOf(streams.keySet()).stream()
                    .filter(id -> shownIds.get(id) == request.getCancelRequest().getWatchId())
                    .forEach(id -> cancel(call, id));
        } else if (!wire.isProxy) {
            wire.ask(call, new RequestWriter().watchProgress(), reply -> {
                WatchProgressReplyDecoder progress = reply.decode(new WatchProgressReplyDecoder());
                if (progress.synced() != 0) {
                    call.respond(response(-1, progress.revision()).build());
                }
            });
        }
    }

    private void create(GrpcWire.Call<?, ?> call, WatchCreateRequest create) {
        if (!streams.containsKey(create.getWatchId())) {
            return;
        }
        wire.ask(call, new RequestWriter().watchCreate(create, false), reply -> {
            boolean isCreated = reply.templateId() == WatchCreatedReplyDecoder.TEMPLATE_ID;
            WatchResponse.Builder created = response(
                            create.getWatchId(),
                            isCreated
                                    ? reply.decode(new WatchCreatedReplyDecoder())
                                            .revision()
                                    : 1)
                    .setCreated(true);
            if (wire.isProxy && create.getStartRevision() > 0 && wire.events.oneIn(2)) {
                created.setHeader(ResponseHeader.newBuilder().setRevision(create.getStartRevision()));
            }
            respond(call, created);
            if (!isCreated) {
                onPushed(reply);
            }
        });
    }

    private void cancel(GrpcWire.Call<?, ?> call, long id) {
        if (streams.remove(id, call)) {
            wire.ask(
                    call,
                    new RequestWriter().watchCancel(id),
                    reply -> respond(call, response(id, 0).setCanceled(true)));
        }
    }

    void onEnded(GrpcWire.Call<?, ?> call) {
        List.copyOf(streams.keySet()).forEach(id -> cancel(call, id));
    }

    void onPushed(MessageSequence frame) {
        if (frame.templateId() == WatchCanceledReplyDecoder.TEMPLATE_ID) {
            WatchCanceledReplyDecoder end = frame.decode(new WatchCanceledReplyDecoder());
            push(response(end.watchId(), 0)
                    .setCanceled(true)
                    .setCompactRevision(end.compactRevision())
                    .setCancelReason(end.reason()));
        } else if (frame.templateId() == WatchEventsDecoder.TEMPLATE_ID) {
            WatchEventsDecoder head = frame.decode(new WatchEventsDecoder());
            WatchResponse.Builder response = response(0, head.revision()).setFragment(head.fragment() != 0);
            UnsafeBuffer ids = new UnsafeBuffer();
            head.wrapWatchIds(ids);
            for (long left = head.eventCount(); left > 0; left--) {
                response.addEvents(nextEvent(frame));
            }
            for (int at = 0; at < ids.capacity(); at += Long.BYTES) {
                push(response.setWatchId(ids.getLong(at, ByteOrder.LITTLE_ENDIAN)));
            }
        }
    }

    private Event.Builder nextEvent(MessageSequence frame) {
        frame.next(WatchEventDecoder.TEMPLATE_ID);
        WatchEventDecoder change = frame.decode(new WatchEventDecoder());
        byte[] key = new byte[change.keyLength()];
        change.getKey(key, 0, key.length);
        byte[] value = new byte[change.valueLength()];
        change.getValue(value, 0, value.length);
        Event.Builder event =
                Event.newBuilder().setType(change.flags().deleted() ? Event.EventType.DELETE : Event.EventType.PUT);
        event.getKvBuilder()
                .setKey(ByteString.copyFrom(key))
                .setValue(ByteString.copyFrom(value))
                .setCreateRevision(change.createRevision())
                .setModRevision(change.modRevision())
                .setVersion(change.version())
                .setLease(change.lease());
        return change.flags().previous() ? event.setPrevKv(wire.reader.pair(frame)) : event;
    }

    private void push(WatchResponse.Builder response) {
        GrpcWire.Call<?, ?> call = streams.get(response.getWatchId());
        if (call != null && !coalesced.contains(response.getWatchId())) {
            respond(call, response);
        }
    }

    private void respond(GrpcWire.Call<?, ?> call, WatchResponse.Builder response) {
        call.respond(response.setWatchId(shownIds.get(response.getWatchId())).build());
    }

    private WatchResponse.Builder response(long id, long revision) {
        return WatchResponse.newBuilder().setWatchId(id).setHeader(wire.reader.header(revision, 0));
    }
}
