package io.stele.simulator;

import io.stele.protocol.TimelineMark;
import io.stele.transport.server.ClientHandler;
import io.stele.transport.server.ClientLink;
import io.stele.transport.server.IoReader;
import io.stele.transport.server.limit.HeldWriters;
import io.stele.transport.server.port.Caller;
import org.agrona.DirectBuffer;

/** Delegates to another link. Subclasses override methods to observe or alter the traffic. */
public class ForwardingClientLink implements ClientLink {
    protected final ClientLink link;

    protected ForwardingClientLink(ClientLink link) {
        this.link = link;
    }

    @Override
    public int poll(ClientHandler handler, int limit) {
        return link.poll(handler, limit);
    }

    @Override
    public void reportTimeline(TimelineMark timeline) {
        link.reportTimeline(timeline);
    }

    @Override
    public long timeoutNs() {
        return link.timeoutNs();
    }

    @Override
    public long spentNs() {
        return link.spentNs();
    }

    @Override
    public Caller caller() {
        return link.caller();
    }

    @Override
    public int send(long connectionId, DirectBuffer buffer, int offset, int length) {
        return link.send(connectionId, buffer, offset, length);
    }

    @Override
    public void holdBack(HeldWriters writers) {
        link.holdBack(writers);
    }

    @Override
    public void readOnIoThreads(IoReader.Factory readers) {
        link.readOnIoThreads(readers);
    }

    @Override
    public void flush() {
        link.flush();
    }

    @Override
    public long queuedBytes(long connectionId) {
        return link.queuedBytes(connectionId);
    }

    @Override
    public int frameLengthMax(long connectionId) {
        return link.frameLengthMax(connectionId);
    }

    @Override
    public void close(long connectionId, int reasonCode, String reason) {
        link.close(connectionId, reasonCode, reason);
    }

    @Override
    public void close() {
        link.close();
    }
}
