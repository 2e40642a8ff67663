package io.stele.machine;

import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.SlicedRead;

/** A read whose only slice has been written. It retains the history until the values cut from that slice are sent. */
record FinishedRead(HistoryHold hold) implements SlicedRead {
    @Override
    public boolean next(ReplyEncoder reply, int bytes) {
        throw new IllegalStateException("the read has ended");
    }

    @Override
    public long heldRevision() {
        return hold.revision;
    }

    @Override
    public boolean isDone() {
        return true;
    }

    @Override
    public void close() {
        hold.release();
    }
}
