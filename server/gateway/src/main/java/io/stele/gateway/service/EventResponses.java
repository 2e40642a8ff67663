package io.stele.gateway.service;

import io.netty.buffer.ByteBuf;
import io.stele.gateway.wire.WatchWriter;
import io.stele.gateway.wire.WireMessage;
import java.util.ArrayDeque;

/** One watch's response with events, or its fragments. Each is put together only when the client is ready for it. */
final class EventResponses implements WatchFlow.Responses {
    private final WatchWriter writer;
    private final EventChain events;
    private final boolean isSplit;
    private final long watchId;
    private final long revision;
    private final long raftTerm;
    /** The events that remain; null before the first response. */
    private ArrayDeque<ByteBuf> pieces;

    /** Takes over a reference to the events. */
    EventResponses(WatchWriter writer, EventChain events, boolean isSplit, long watchId, long revision, long raftTerm) {
        this.writer = writer;
        this.events = events;
        this.isSplit = isSplit;
        this.watchId = watchId;
        this.revision = revision;
        this.raftTerm = raftTerm;
    }

    @Override
    public WireMessage next() {
        if (pieces == null) {
            pieces = events.pieces();
        }
        return writer.response(revision, raftTerm, watchId, pieces, isSplit ? 1 : Integer.MAX_VALUE);
    }

    @Override
    public boolean isDone() {
        return pieces.isEmpty();
    }

    @Override
    public void release() {
        events.release();
    }
}
